import { escapeUnprintable } from '@samsa/base'
import type { ConfigResource } from '@samsa/client'
import { flag, type Option, texts } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'

const section = 'Resources (one or more)'

/** Options that select config resources, named as in kafka-configs. */
export const resourceOptions: {
  readonly topic: Option<readonly string[]>
  readonly broker: Option<readonly string[]>
  readonly 'broker-defaults': Option<boolean>
  readonly 'broker-logger': Option<readonly string[]>
  readonly group: Option<readonly string[]>
  readonly 'client-metrics': Option<readonly string[]>
} = {
  topic: texts({
    section,
    short: 't',
    value: 'NAME',
    about: 'a topic',
    completes: 'topic',
    elsewhere: ['entity-type', 'entity-name'],
  }),
  broker: texts({ section, value: 'ID', about: 'a broker' }),
  'broker-defaults': flag({ section, about: 'the cluster-wide defaults for all brokers' }),
  'broker-logger': texts({ section, value: 'ID', about: 'the logger levels of a broker' }),
  group: texts({ section, short: 'g', value: 'NAME', about: 'a group', completes: 'group' }),
  'client-metrics': texts({
    section,
    value: 'NAME',
    about: 'a client metrics subscription',
  }),
}

interface ResourceArgs {
  readonly topic: readonly string[]
  readonly broker: readonly string[]
  readonly 'broker-defaults': boolean
  readonly 'broker-logger': readonly string[]
  readonly group: readonly string[]
  readonly 'client-metrics': readonly string[]
}

/** Returns the config resources that the options select. Throws `UsageError` if they select none. */
export function parseResources(given: ResourceArgs): readonly ConfigResource[] {
  const types = ['topic', 'broker', 'broker-logger', 'group', 'client-metrics'] as const
  const resources: ConfigResource[] = types.flatMap((type) =>
    given[type].map((name) => ({ type, name })),
  )
  for (const { type, name } of resources) {
    if (type.startsWith('broker') && !/^\d+$/.test(name)) {
      throw new UsageError(`--${type} expects a broker ID, got "${name}".`)
    }
  }
  if (given['broker-defaults']) resources.push({ type: 'broker', name: '' })
  if (resources.length > 0) return resources
  const names = Object.keys(resourceOptions).map((name) => `--${name}`)
  throw new UsageError(`specify a resource with one of ${names.join(', ')}.`)
}

/** A config resource's display name, such as `topic orders` or `all brokers`. */
export function resourceName({
  type,
  name,
}: {
  readonly type: string
  readonly name: string
}): string {
  return name === '' ? `all ${type}s` : `${type} ${escapeUnprintable(name)}`
}
