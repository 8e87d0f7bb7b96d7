import type { ConfigType, Constraint } from '@samsa/base/settings'
import { ALLOWED_HOSTS_KEY } from '@samsa/monitor'
import type { SecretSources } from '@samsa/security'

export interface ServiceKey {
  readonly name: string
  readonly type: ConfigType
  /** The config key's default, as written in a properties file; null if it has none. */
  readonly defaultText: string | null
  readonly constraint?: Constraint
  /** The config key's description in the generated docs; null if the key is accepted but has no effect. */
  readonly about: string | null
  /** Whether setting this config key makes the service use its callers' Kafka logins and ignore `kafka.sasl.*`. */
  readonly replacesKafkaLogin?: boolean
}

/** The config key, common to all services, that lists the allowed values of the HTTP Host header. */
export const allowedHostsKey: ServiceKey = {
  name: ALLOWED_HOSTS_KEY,
  type: 'list',
  defaultText: '',
  about:
    "Host names under which the HTTP ports may be requested, such as a reverse proxy's, besides localhost and IP addresses. If empty, a port that is not on loopback serves any name.",
}

/** A service's validated settings. Reading a key that is not in the service's table is a bug. */
export interface ServiceSettings {
  /** The environment and file access for config providers, to resolve placeholders in configs received at runtime. */
  readonly secrets: SecretSources
  text(name: string): string | undefined
  number(name: string): number
  boolean(name: string): boolean
  list(name: string): readonly string[]
  isSet(name: string): boolean
  /** Returns the properties that start with `prefix`, without it and with their placeholders resolved. */
  withPrefix(prefix: string): ReadonlyMap<string, string>
}
