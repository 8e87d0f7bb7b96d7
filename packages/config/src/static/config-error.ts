import { BrokerError } from '@samsa/base'

/**
 * | code | meaning |
 * | --- | --- |
 * | `CONFIG_SYNTAX` | a source cannot be parsed: a bad escape, an override without `=` |
 * | `CONFIG_MISSING` | a required key is not set |
 * | `CONFIG_INVALID` | a value is invalid for its key |
 * | `CONFIG_CONFLICT` | individually valid values contradict each other |
 * | `CONFIG_UNSUPPORTED` | a Kafka feature that Samsa does not support |
 */
export type ConfigErrorCode =
  | 'CONFIG_SYNTAX'
  | 'CONFIG_MISSING'
  | 'CONFIG_INVALID'
  | 'CONFIG_CONFLICT'
  | 'CONFIG_UNSUPPORTED'

/** A configuration error that prevents a node from starting. */
export class ConfigError extends BrokerError {
  override readonly name = 'ConfigError'
  readonly code: ConfigErrorCode
  /** The offending config key; '' if the error is not about one key, as for an unparsable file. */
  readonly key: string

  constructor(code: ConfigErrorCode, key: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
    this.key = key
  }
}
