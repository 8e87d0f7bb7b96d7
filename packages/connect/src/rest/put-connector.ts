import { Buffer } from 'node:buffer'
import { isObject } from '@samsa/base'
import type { Properties } from '../api/index.ts'
import type { Herder } from '../herder/herder.ts'
import { RequestError } from '../herder/request-error.ts'
import { configEntries, isSameConfig, type TargetState } from '../storage/config-state.ts'
import { configOf, validate } from './plugin-endpoints.ts'
import { unmaskSecrets } from './secrets.ts'

export interface NewConnector {
  readonly name: string
  readonly config: Properties
  readonly initialState?: TargetState | undefined
}

/** A connector's name is limited because it becomes part of group IDs, client IDs and URLs, which all have limits. */
const NAME_BYTES_MAX = 1024
const initialStates = new Map<string, TargetState>([
  ['RUNNING', 'STARTED'],
  ['PAUSED', 'PAUSED'],
  ['STOPPED', 'STOPPED'],
])

/** Reads the body of `POST /connectors`. Throws `RequestError`. */
export function parseNewConnector(body: unknown): NewConnector {
  if (!isObject(body) || !isObject(body['config']))
    throw new RequestError(400, 'Expected a JSON object with "name" and "config"')
  const { name, initial_state: state } = body
  const initialState =
    typeof state === 'string' ? initialStates.get(state.toUpperCase()) : undefined
  if (initialState === undefined && state !== undefined && state !== null)
    throw new RequestError(400, 'initial_state must be RUNNING, PAUSED or STOPPED')
  return {
    name: typeof name === 'string' ? name.trim() : '',
    config: configOf(body['config']),
    initialState,
  }
}

function checkName(name: string): void {
  if (name.trim() === '') throw new RequestError(400, 'The connector name must not be empty')
  if (/\p{Cc}/u.test(name) || !name.isWellFormed())
    throw new RequestError(400, 'The connector name must not contain control characters')
  if (name === '.' || name === '..')
    throw new RequestError(
      400,
      `The connector name must not be ${name}, which a URL cannot address`,
    )
  if (Buffer.byteLength(name) > NAME_BYTES_MAX)
    throw new RequestError(
      400,
      `The connector name must not be longer than ${NAME_BYTES_MAX} bytes`,
    )
}

/** Validates and stores a connector's config, unless it is unchanged. Returns whether the connector is new. */
export async function putConnector(
  { leader, worker }: Herder,
  { config: given, initialState, name }: NewConnector,
  mayReplace: boolean,
): Promise<boolean> {
  checkName(name)
  if ((given['name'] ?? name).trim() !== name.trim()) {
    throw new RequestError(
      400,
      `Connector name configuration (${given['name']}) doesn't match connector name in the URL (${name})`,
    )
  }
  leader.ensureLeader()
  const findStored = (): Properties | undefined => {
    const stored = worker.config.connectors.get(name)?.config
    if (stored !== undefined && !mayReplace)
      throw new RequestError(409, `Connector ${name} already exists`)
    return stored
  }
  const config = { ...unmaskSecrets(given, findStored()), name }
  // An unchanged config, which an operator may keep sending, is not validated, as that may connect to a database.
  const { problems } = isSameConfig(config, findStored())
    ? { problems: [] }
    : await validate(worker, config)
  if (problems.length > 0) {
    const lines = [
      `Connector configuration is invalid and contains the following ${problems.length} error(s):`,
      ...problems.map(({ message }) => message),
      'You can also find the above list of errors at the endpoint `/connector-plugins/{connectorType}/config/validate`',
    ]
    throw new RequestError(400, lines.join('\n'))
  }
  let isNew = false
  await leader.change(() => {
    const stored = findStored()
    isNew = stored === undefined
    if (isSameConfig(config, stored)) return []
    return [
      ...(initialState === undefined ? [] : [configEntries.targetState(name, initialState)]),
      configEntries.connector(name, config),
    ]
  })
  return isNew
}
