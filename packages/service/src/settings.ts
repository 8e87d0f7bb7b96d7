import type { ConfigType, Constraint } from '@samsa/base/settings'
import { ALLOWED_HOSTS_KEY } from '@samsa/monitor'
import type { SecretSources } from '@samsa/security'

export interface ServiceKey {
  readonly name: string
  readonly type: ConfigType
  /** Null if the key has no default. */
  readonly defaultText: string | null
  readonly constraint?: Constraint
  /** The description in the generated reference. Null if the key is accepted but has no effect. */
  readonly about: string | null
  /** If this key has a value, the service logs in to Kafka as its callers, and `kafka.sasl.*` is not read. */
  readonly replacesKafkaLogin?: boolean
}

/** A key of every service. */
export const allowedHostsKey: ServiceKey = {
  name: ALLOWED_HOSTS_KEY,
  type: 'list',
  defaultText: '',
  about:
    "Host names under which the HTTP ports may be requested, such as a reverse proxy's, besides localhost and IP addresses. If empty, a port that is not on loopback serves any name.",
}

/** A service's validated settings. Reading a key that is not in the service's table is a bug. */
export interface ServiceSettings {
  /** What config providers read, for placeholders in values that arrive later. */
  readonly secrets: SecretSources
  text(name: string): string | undefined
  number(name: string): number
  boolean(name: string): boolean
  list(name: string): readonly string[]
  isSet(name: string): boolean
  /** Returns the properties that start with `prefix`, without it and with their placeholders resolved. */
  withPrefix(prefix: string): ReadonlyMap<string, string>
}
