import { escapeUnprintable, type LogEntry } from '@samsa/base'

/** The part of `process.stderr` that a status line needs. */
export interface StatusStream {
  readonly isTTY?: boolean
  readonly columns?: number
  write(text: string): unknown
}

const REFRESH_MS = 200
const LINE_INTERVAL_MS = 10_000
const CLEAR_LINE = '\r\u001B[K'

/** Shows a changing status: on a terminal in one line below the messages, otherwise in a new line now and then. */
export class StatusLine {
  readonly #stream: StatusStream
  readonly #timer: NodeJS.Timeout
  #shown: string | undefined
  #shownMs = -Infinity

  constructor(stream: StatusStream, describe: (isTerminal: boolean) => string | undefined) {
    this.#stream = stream
    this.#timer = setInterval(() => this.#show(describe(stream.isTTY === true)), REFRESH_MS)
  }

  printMessage(text: string): void {
    this.#clear()
    this.#stream.write(`${text}\n`)
  }

  close(): void {
    clearInterval(this.#timer)
    this.#clear()
  }

  #show(status: string | undefined): void {
    if (status === undefined || status === this.#shown) return
    const { isTTY, columns } = this.#stream
    if (isTTY !== true && performance.now() - this.#shownMs < LINE_INTERVAL_MS) return
    this.#shown = status
    this.#shownMs = performance.now()
    // A line that wraps could not be cleared.
    this.#stream.write(
      isTTY === true ? CLEAR_LINE + status.slice(0, (columns || 80) - 1) : `${status}\n`,
    )
  }

  #clear(): void {
    if (this.#stream.isTTY !== true || this.#shown === undefined) return
    this.#stream.write(CLEAR_LINE)
    this.#shown = undefined
  }
}

/** Formats a log entry as a message above the status. */
export function formatEntry({ level, message, fields }: LogEntry): string {
  const details = Object.entries(fields)
    .filter(([key]) => !['component', 'connector', 'flow', 'logger', 'task'].includes(key))
    .map(([key, value]) => ` ${key}=${String(value)}`)
  return escapeUnprintable(`${level}: ${message}${details.join('')}`)
}
