import type { ConnectApi, ConnectorConfig } from '@samsa/service/connect-api'
import type { Operation } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { boolean, dictionary, integer, nullable, object, optional, text } from '../frame/shape.ts'
import { openConnect } from '../services/connect-access.ts'
import { ServiceError } from '../services/service-http.ts'
import { findSecrets, isMask } from './connector-secrets.ts'
import { connectorShape } from './read-connectors.ts'
import type { ConfigChanges, ConnectorContract, ConnectorInput, RestartInput } from './types.ts'

export const VALUE_LENGTH_MAX: number = 1024 * 1024

const changesShape = object<ConfigChanges>({
  connector: connectorShape,
  changes: dictionary(nullable(text(VALUE_LENGTH_MAX))),
})

export const restartConnector: Operation<ConnectorContract['connectors.restart']> = {
  kind: 'write',
  uses: 'connect',
  input: object<RestartInput>({
    connector: connectorShape,
    task: optional(integer(0, 999_999_999)),
    isOnlyFailed: optional(boolean()),
  }),
  async run({ connector, task, isOnlyFailed = false }, context) {
    const connect = openConnect(context)
    if (task === undefined) await connect.restart(connector, true, isOnlyFailed)
    else await connect.restartTask(connector, task)
    return {}
  },
}

export function changeState(
  action: 'pause' | 'resume',
): Operation<ConnectorContract['connectors.pause']> {
  return {
    kind: 'write',
    uses: 'connect',
    input: object<ConnectorInput>({ connector: connectorShape }),
    async run({ connector }, context) {
      await openConnect(context).setState(connector, action === 'pause' ? 'PAUSED' : 'RUNNING')
      return {}
    },
  }
}

export const alterConnectorConfig: Operation<ConnectorContract['connectors.alterConfig']> = {
  kind: 'write',
  uses: 'connect',
  input: changesShape,
  describeChange: ({ changes }) => ({ keys: Object.keys(changes).join() }),
  async run({ connector, changes }, context) {
    const [masked] = Object.entries(changes).find(([, value]) => isMask(value)) ?? []
    if (masked !== undefined)
      throw new ProblemError(
        'invalid',
        `The value of ${masked} is the mask of a secret. Leave the key unchanged to keep its secret.`,
        masked,
      )
    const connect = openConnect(context)
    const stored = await connect.getConfig(connector)
    const before = await findSecrets(context, stored)
    const after = await findSecrets(context, { ...stored, ...changes })
    const exposed = after.maskedConfig.find(
      ({ key, value }) =>
        value !== null &&
        !(key in changes) &&
        before.declaredKeys.has(key) &&
        !after.declaredKeys.has(key),
    )
    if (exposed !== undefined)
      throw new ProblemError(
        'invalid',
        `${exposed.key} is a secret of a plug-in that this edit removes, so everyone could read it. Remove that key too.`,
        exposed.key,
      )
    await sendChanges(connect, connector, stored, changes).catch(
      explainRejection((message) => before.hide(after.hide(message))),
    )
    return {}
  },
}

/** Says which new values are secrets, so that the page keeps them out of its review and its command. */
export const previewConnectorConfig: Operation<ConnectorContract['connectors.previewConfig']> = {
  kind: 'read',
  uses: 'connect',
  input: changesShape,
  async run({ connector, changes }, context) {
    const stored = await openConnect(context).getConfig(connector)
    const { maskedConfig } = await findSecrets(context, { ...stored, ...changes })
    const secrets = maskedConfig.filter(({ key, value }) => value === null && key in changes)
    return { secretKeys: secrets.map(({ key }) => key) }
  },
}

export const deleteConnector: Operation<ConnectorContract['connectors.delete']> = {
  kind: 'write',
  uses: 'connect',
  input: object<ConnectorInput>({ connector: connectorShape }),
  async run({ connector }, context) {
    await openConnect(context).delete(connector)
    return {}
  },
}

/** Returns a `catch` handler for a request with a config. The error can quote a value, such as a URL with its password. */
export function explainRejection(hide: (text: string) => string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof ServiceError)) throw error
    const message = hide(error.message)
      .replace(/^Connector configuration is invalid and .*\n/, 'Nothing was saved. ')
      .replace(/(\nYou can also find the above list|, available connectors are:).*/s, '')
    throw new ProblemError(error.problem.kind, message)
  }
}

/** A worker before Kafka 3.8 has no PATCH, and gets the whole config. */
async function sendChanges(
  connect: ConnectApi,
  connector: string,
  stored: ConnectorConfig,
  changes: ConnectorConfig,
): Promise<void> {
  try {
    await connect.patchConfig(connector, changes)
  } catch (error) {
    if (!(error instanceof ServiceError) || error.status !== 405) throw error
    const entries = Object.entries({ ...stored, ...changes }).filter(([, value]) => value !== null)
    const masked = entries.filter(([, value]) => isMask(value)).map(([key]) => key)
    if (masked.length > 0)
      throw new ProblemError(
        'invalid',
        `This worker masks secrets and accepts only a whole config. Enter ${masked.join(', ')} again.`,
      )
    await connect.putConfig(connector, Object.fromEntries(entries))
  }
}
