import { nearestName } from '@samsa/base'
import { type ClientKind, classifyProperty } from '@samsa/client/properties'
import type { Properties } from '@samsa/connect/api'
import {
  CONNECTION_KEY,
  FLOW_ONLY_KEY,
  PORT_KEY,
  REST_KEY,
  sharedWorkerPrefixes,
} from './keys.table.ts'

const CLIENT_PREFIX = /^(admin|producer|consumer)\.(override\.)?/
const PASSED_KEY =
  /^(config\.providers|((config|offset|status)\.storage|(key|value|header)\.converter)\.)/
/** The consumer properties that decide which records are copied. They take effect only with the prefix `consumer.`. */
const READING_KEY = /^(isolation\.level|auto\.offset\.reset)$/
const allClients: readonly ClientKind[] = ['admin', 'producer', 'consumer']

/**
 * Returns a warning for each key in `mm2.properties` that has no effect, which Apache's MirrorMaker would ignore
 * silently. Suggested corrections use the first cluster alias as the source and the second as the target.
 */
export function reviewKeys(
  given: Properties,
  aliases: readonly string[],
  connectorKeys: ReadonlySet<string>,
  workerKeys: readonly string[],
): string[] {
  const review = new KeyReview(aliases, connectorKeys, workerKeys)
  return Object.entries(given).flatMap(([key, value]) => {
    const advice = review.findAdvice(key)
    if (advice === undefined) return []
    // The key is not shown: a value wrapped onto its own line parses as a key, and may be a password.
    if (advice === '' && (value === '' || !/^[\w.>-]+$/.test(key) || !key.includes('.')))
      return [
        'Text that is not a known KEY=VALUE is ignored, and not shown because it may be a secret. To continue a value on the next line, end the line with a backslash.',
      ]
    return [`${key} is ignored${advice === '' ? ', because the key is unknown.' : `. ${advice}`}`]
  })
}

class KeyReview {
  readonly #aliases: readonly string[]
  readonly #connectorKeys: ReadonlySet<string>
  readonly #workerKeys: readonly string[]
  readonly #flows: readonly string[]
  readonly #sharedKeys: readonly string[]

  constructor(
    aliases: readonly string[],
    connectorKeys: ReadonlySet<string>,
    workerKeys: readonly string[],
  ) {
    this.#aliases = aliases
    this.#connectorKeys = connectorKeys
    this.#workerKeys = workerKeys
    this.#flows = aliases.flatMap((source) =>
      aliases.filter((target) => target !== source).map((target) => `${source}->${target}`),
    )
    const isShared = (key: string): boolean =>
      PORT_KEY.test(key) || sharedWorkerPrefixes.some((prefix) => key.startsWith(prefix))
    this.#sharedKeys = ['clusters', REST_KEY, ...connectorKeys, ...workerKeys.filter(isShared)]
  }

  /** Returns how to correct an ignored config key: '' if there is no advice, and undefined if the key has an effect. */
  findAdvice(key: string): string | undefined {
    if (this.#isSharedKey(key)) return undefined
    const scopes = [...this.#flows, ...this.#aliases].toSorted(
      (one, other) => other.length - one.length,
    )
    const scope = scopes.find((each) => key.startsWith(`${each}.`))
    if (scope === undefined) return this.#adviseOnUnscoped(key)
    const name = key.slice(scope.length + 1)
    const [source, target] = scope.split('->')
    const bare = name.replace(/^source\.cluster\./, '')
    if (READING_KEY.test(bare)) return `Write ${source}.consumer.${bare}.`
    if (target === undefined ? this.#isClusterKey(name) : this.#isFlowKey(name)) return undefined
    if (target !== undefined && this.#isClusterKey(name))
      return `It belongs to a cluster: write ${target}.${name}.`
    if (target === undefined && this.#isFlowKey(name))
      return `It belongs to a flow: write ${this.#flows.find((flow) => flow.startsWith(`${scope}->`))}.${name}.`
    return suggest(
      `${scope}.`,
      name,
      target === undefined ? this.#workerKeys : [...this.#connectorKeys],
    )
  }

  #adviseOnUnscoped(key: string): string {
    if (READING_KEY.test(key) || (key.startsWith('consumer.') && this.#isClusterKey(key)))
      return `It needs the source's alias in front, such as ${this.#aliases[0]}.consumer.${key.replace(CLIENT_PREFIX, '')}.`
    if (this.#isClusterKey(key))
      return `It needs a cluster's alias in front, such as ${this.#aliases[1]}.${key}.`
    if (this.#isFlowKey(key)) return `It needs a flow in front, such as ${this.#flows[0]}.${key}.`
    const name = key.slice(key.indexOf('.') + 1)
    const isScoped = key.includes('->') || this.#isClusterKey(name)
    const near = isScoped ? '' : suggest('', key, this.#sharedKeys)
    if (near !== '' || !(isScoped || this.#isFlowKey(name))) return near
    return `It starts with none of the aliases in clusters (${this.#aliases.join(', ')}), nor with a flow such as ${this.#flows[0]}.`
  }

  #isSharedKey(key: string): boolean {
    if (this.#sharedKeys.includes(key) || PORT_KEY.test(key) || this.#isPassed(key)) return true
    return CONNECTION_KEY.test(key) && isClientProperty(key)
  }

  #isClusterKey(name: string): boolean {
    return (
      this.#workerKeys.includes(name) ||
      this.#isPassed(name) ||
      isClientProperty(name.replace(CLIENT_PREFIX, ''))
    )
  }

  #isFlowKey(name: string): boolean {
    if (
      this.#connectorKeys.has(name) ||
      FLOW_ONLY_KEY.test(name) ||
      name.startsWith('config.providers')
    )
      return true
    return CLIENT_PREFIX.test(name) && isClientProperty(name.replace(CLIENT_PREFIX, ''))
  }

  /**
   * Whether a key is passed on unchecked to a config provider, a converter or one of Connect's internal topics. Any
   * topic config may follow a prefix like `offset.storage.`, so such a key fails only if it resembles a worker config.
   */
  #isPassed(name: string): boolean {
    return (
      PASSED_KEY.test(name) &&
      (!name.includes('.storage.') || nearestName(name, this.#workerKeys) === undefined)
    )
  }
}

function isClientProperty(name: string): boolean {
  return classifyProperty(name, allClients).kind !== 'unknown'
}

function suggest(scope: string, name: string, keys: readonly string[]): string {
  const client = CLIENT_PREFIX.exec(name)?.[0] ?? ''
  const use = classifyProperty(name.slice(client.length), allClients)
  const property =
    use.kind === 'unknown' && use.suggestion !== undefined ? client + use.suggestion : undefined
  const near = nearestName(name, keys) ?? property
  return near === undefined ? '' : `Did you mean ${scope}${near}?`
}
