import { BrokerError, escapeUnprintable } from '@samsa/base'

/** A setting that prevents a service from starting. */
export class SettingsError extends BrokerError {
  override readonly name = 'SettingsError'
  readonly code = 'CONFIG_INVALID'
  /** The config key; '' if the error is not about one key, as for a file that cannot be parsed. */
  readonly key: string
  /** What is wrong with the setting and how to fix it, without the key's name. Never contains a secret. */
  readonly problem: string
  /** The file, variable or flag that set the invalid key; undefined for a default or until `startService` adds it. */
  readonly source: string | undefined

  /** A service need not say where the invalid key was set (`source`), because `startService` adds that. */
  constructor(
    key: string,
    problem: string,
    options?: ErrorOptions & { readonly source?: string | undefined },
  ) {
    const where = options?.source === undefined ? key : `${key} (${options.source})`
    const sentence = /[.?]$/.test(problem) ? problem : `${problem}.`
    super(escapeUnprintable(key === '' ? sentence : `${where}: ${sentence}`), options)
    this.key = key
    this.problem = problem
    this.source = options?.source
  }
}
