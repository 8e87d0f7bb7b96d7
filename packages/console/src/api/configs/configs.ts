import { type Admin, type ConfigSource, valueOf } from '@samsa/client'
import type { Operation } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { type Fields, nullable, object, oneOf, text } from '../frame/shape.ts'
import type { ConfigChangeInput, ConfigContract, ConfigOwner } from './types.ts'

const ownSources: Readonly<Record<ConfigOwner['type'], ConfigSource>> = {
  topic: 'DYNAMIC_TOPIC_CONFIG',
  group: 'DYNAMIC_GROUP_CONFIG',
  broker: 'DYNAMIC_BROKER_CONFIG',
}

/** An empty name would select the defaults of all brokers. */
const ownerFields: Fields<ConfigOwner> = {
  type: oneOf('topic', 'group', 'broker'),
  name: text(32_767, 1),
}

export const getConfigs: Operation<ConfigContract['configs.get']> = {
  kind: 'read',
  input: object<ConfigOwner>(ownerFields),
  async run({ type, name }, { kafka: { admin } }) {
    if (type === 'broker') await ensureOnline(admin, name)
    const entries = valueOf((await admin.describeConfigs([{ type, name }]))[0]!)
    return {
      rows: entries.map(({ synonyms, ...entry }) => ({
        ...entry,
        isOwn: entry.source === ownSources[type],
        inherited: synonyms.find(({ source }) => source !== ownSources[type]) ?? null,
      })),
    }
  },
}

export const alterConfig: Operation<ConfigContract['configs.alter']> = {
  kind: 'write',
  input: object<ConfigChangeInput>({
    ...ownerFields,
    key: text(1000, 1),
    value: nullable(text(32_767)),
  }),
  describeChange: ({ type, key, value }) => ({ type, [value === null ? 'reset' : 'set']: key }),
  async run({ type, name, key, value }, { kafka: { admin } }) {
    if (type === 'broker') await ensureOnline(admin, name)
    const change = value === null ? { remove: [key] } : { set: { [key]: value } }
    valueOf((await admin.alterConfigs([{ type, name, ...change }]))[0]!)
    return {}
  },
}

/** Only a broker itself has its configs, and a request for an absent one would be retried until the timeout. */
async function ensureOnline(admin: Admin, name: string): Promise<void> {
  const { brokers } = await admin.describeCluster()
  if (!brokers.some(({ nodeId }) => String(nodeId) === name))
    throw new ProblemError('notFound', `Broker ${name} is offline or does not exist.`)
}
