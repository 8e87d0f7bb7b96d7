import type { Clock, TlsSettings } from '@samsa/base'
import type { SearchRunner } from './api/records/search-task.ts'

/** The browser's files. Each name contains a hash of the file's text. */
export interface UiBuild {
  readonly files: Readonly<Record<string, string>>
  readonly script: string
  /** The scripts that `script` imports at once. */
  readonly preloads: readonly string[]
  readonly stylesheet: string
  readonly icon: string
}

/** The real I/O that the console needs besides the doors. `node/` implements it. */
export interface ConsolePlatform {
  loadUi(): Promise<UiBuild>
  createSearchRunner(clock: Clock): SearchRunner
  /** Sends one request to the registry, Connect or the login provider, and follows no redirect. */
  sendHttp(request: {
    readonly method: string
    readonly url: string
    readonly headers: Readonly<Record<string, string>>
    readonly body: string | undefined
    readonly tls: TlsSettings | undefined
    readonly timeMsMax: number
    readonly responseBytesMax: number
  }): Promise<{ readonly status: number; readonly text: string }>
}
