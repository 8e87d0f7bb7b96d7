import { SerdeError } from '../serde-error.ts'

export type SubjectStrategy = 'TopicNameStrategy' | 'RecordNameStrategy' | 'TopicRecordNameStrategy'

export interface RegistrySettings {
  /** The schema registry's URLs with any credentials removed, so that they are safe to log. */
  readonly urls: readonly string[]
  readonly headers: Readonly<Record<string, string>>
  /** The TLS settings for the schema registry, under Kafka's `ssl.*` property names. */
  readonly ssl: ReadonlyMap<string, string>
  readonly requestMsMax: number
  readonly retriesMax: number
  readonly retryWaitMs: number
  readonly strategies: Readonly<Record<'key' | 'value', SubjectStrategy>>
  readonly registersSchemas: boolean
  readonly usesLatest: boolean
  readonly latestAgeMsMax: number
  readonly schemaId: number | undefined
  readonly normalizes: boolean
  readonly skipsRules: boolean
  /** Whether Protobuf's message indexes count map entries. Undefined if each record's data must show that. */
  readonly countsMapEntries: boolean | undefined
}

const PREFIX = 'schema.registry.'
const MAP_ENTRIES = 'protobuf.count.map.entries'
const STRATEGIES = ['TopicNameStrategy', 'RecordNameStrategy', 'TopicRecordNameStrategy'] as const

type Get = (key: string) => string | undefined

function fail(key: string, problem: string): never {
  throw new SerdeError('config', `${key} ${problem}.`, key)
}

/** Reads the properties of Confluent's serializers. Each may also have the prefix `schema.registry.`. */
export function readRegistrySettings(given: Iterable<readonly [string, string]>): RegistrySettings {
  const properties = new Map(given)
  const get: Get = (key) =>
    (properties.get(PREFIX + key) ?? properties.get(key))?.trim() || undefined
  const integer = (key: string, fallback: number, min: number): number => {
    const value = Number(get(key) ?? fallback)
    const isValid = Number.isInteger(value) && value >= min && value < 2 ** 31
    return isValid ? value : fail(key, `must be an integer of at least ${min}`)
  }
  const choice = <T extends string>(key: string, choices: readonly T[], fallback: T): T => {
    const name = (get(key) ?? fallback).split('.').at(-1)!.toLowerCase()
    const chosen = choices.find((each) => each.toLowerCase() === name)
    return chosen ?? fail(key, `must be one of ${choices.join(', ')}`)
  }
  const flag = (key: string, fallback: boolean): boolean =>
    choice(key, ['true', 'false'], `${fallback}`) === 'true'
  const urls = (properties.get(`${PREFIX}url`) ?? '').split(',').map(parseUrl)
  choice('basic.auth.credentials.source', ['URL', 'USER_INFO'], 'URL')
  choice('bearer.auth.credentials.source', ['STATIC_TOKEN'], 'STATIC_TOKEN')
  const schemaId = integer('use.schema.id', -1, -1)
  const latestAgeS = integer('latest.cache.ttl.sec', 60, -1)
  return {
    urls: urls.map((url) => url.origin + url.pathname.replace(/\/+$/, '')),
    headers: readHeaders(get, urls),
    ssl: new Map(
      [...properties]
        .filter(([key]) => key.startsWith(`${PREFIX}ssl.`))
        .map(([key, value]) => [key.slice(PREFIX.length), value]),
    ),
    requestMsMax: integer('http.read.timeout.ms', 10_000, 1),
    retriesMax: integer('max.retries', 2, 0),
    retryWaitMs: integer('retries.wait.ms', 250, 0),
    strategies: {
      key: choice('key.subject.name.strategy', STRATEGIES, 'TopicNameStrategy'),
      value: choice('value.subject.name.strategy', STRATEGIES, 'TopicNameStrategy'),
    },
    registersSchemas: flag('auto.register.schemas', true),
    usesLatest: flag('use.latest.version', false),
    latestAgeMsMax: latestAgeS < 0 ? Infinity : latestAgeS * 1000,
    schemaId: schemaId < 0 ? undefined : schemaId,
    skipsRules: flag('samsa.skip.rules', false),
    normalizes: flag('normalize.schemas', false),
    countsMapEntries: get(MAP_ENTRIES) === undefined ? undefined : flag(MAP_ENTRIES, false),
  }
}

function parseUrl(text: string): URL {
  const url = URL.parse(text.trim())
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url
  return fail(`${PREFIX}url`, 'must be URLs such as http://localhost:8081, separated by commas')
}

function readHeaders(get: Get, urls: readonly URL[]): Record<string, string> {
  const headers: Record<string, string> = {}
  const setFrom = (key: string, name: string, start: string = ''): void => {
    const value = get(key)
    if (value === undefined) return
    if (/[^\x20-\x7e]/.test(value)) fail(key, 'must be printable ASCII')
    headers[name] = start + value
  }
  const url = urls.find(({ username }) => username !== '')
  const login =
    get('basic.auth.user.info') ?? (url && decodeLogin(`${url.username}:${url.password}`))
  if (login !== undefined && get('bearer.auth.token') !== undefined)
    fail('bearer.auth.token', 'cannot be used together with a user name and password')
  if (login !== undefined)
    headers['authorization'] = `Basic ${Buffer.from(login).toString('base64')}`
  setFrom('bearer.auth.token', 'authorization', 'Bearer ')
  setFrom('bearer.auth.logical.cluster', 'target-sr-cluster')
  setFrom('bearer.auth.identity.pool.id', 'confluent-identity-pool-id')
  return headers
}

function decodeLogin(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return fail(`${PREFIX}url`, 'has a % in its login that must be written as %25')
  }
}
