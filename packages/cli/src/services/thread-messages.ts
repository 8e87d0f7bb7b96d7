import type { LogEntry, LogLevel } from '@samsa/base'
import type { ServiceAddress, SettingsSources } from '@samsa/service'
import type { LocalServiceName } from '../services.table.ts'

export interface ServiceThreadData {
  readonly name: LocalServiceName
  readonly sources: Omit<SettingsSources, 'readFile'>
  /** Replacements for the defaults of port keys, to be used if the default port is in use. */
  readonly fallbacks: Readonly<Record<string, string>>
  readonly logLevel: LogLevel
}

export interface ThreadError {
  readonly name: string
  readonly message: string
  readonly code: string | undefined
  readonly stack: string | undefined
  /** Whether it was a `BrokerError` rather than a bug. */
  readonly isExpected: boolean
}

/** What a service's thread sends. The only message in the other direction stops the service. */
export type ServiceThreadEvent =
  | ({ readonly kind: 'log' } & LogEntry)
  | { readonly kind: 'listening'; readonly addresses: readonly ServiceAddress[] }
  | { readonly kind: 'rejected'; readonly error: ThreadError }
