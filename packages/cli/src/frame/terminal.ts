import { createReadStream, fstatSync } from 'node:fs'
import { afterSignalRepeats } from './signals.ts'
import { describeSystemError } from './system-error.ts'
import { ExitCode } from './exit-code.ts'

/**
 * Why a command should stop early: `interrupted` by a signal, or `unread` because the program reading its stdout
 * has closed the pipe.
 */
export type StopReason = 'interrupted' | 'unread'

export interface Input extends AsyncIterable<Uint8Array> {
  destroy(): void
}

/** A command's standard streams and environment: the process's own, or a test's. */
export interface Terminal {
  /**
   * Writes data to stdout. If it returns a promise, the caller must await it, so that a slow reader does not cause
   * unbounded buffering.
   */
  print(data: string | Uint8Array): Promise<void> | undefined
  /**
   * Like `print`, but waits until the operating system has taken the data, and resolves with false if it has not.
   * Absent if `print` cannot fail.
   */
  readonly printConfirmed?: ((data: Uint8Array) => Promise<boolean>) | undefined
  /** Writes a message to stderr and appends a newline. */
  printMessage(text: string): void
  /**
   * Shows a line on stderr that the next status or message replaces. An empty text removes it. Absent if stderr is not
   * a terminal.
   */
  readonly showStatus?: ((text: string) => void) | undefined
  /** Returns stdin. Destroy it when no more input is needed, or it keeps the process alive. */
  input(): Input
  /** The terminal's width; undefined if stdout is not a terminal. */
  readonly columns?: number | undefined
  /** Whether stdin is a terminal. */
  readonly isInteractive: boolean
  /**
   * Calls `stop` instead of exiting on Ctrl-C, SIGTERM or a closed stdout. A second Ctrl-C exits the process. The
   * returned function removes the handler.
   */
  onStop(stop: (reason: StopReason) => void): () => void
  /** Prompts the user for a line. Resolves with undefined if there is no terminal. */
  prompt(question: string): Promise<string | undefined>
  readonly environment: Readonly<Record<string, string | undefined>>
}

/** Each read of a file is a round trip to another thread, so it takes more than Node's 64 KiB. */
export const FILE_READ_BYTES: number = 384 * 1024

const signals = ['SIGINT', 'SIGTERM'] as const

/** The process's real terminal. By default the process exits when the reader of stdout closes the pipe (`| head`). */
export function processTerminal(): Terminal {
  const { stderr, stdin } = process
  const output = new Output()
  // Ignore a failed write to stderr, because there is nowhere to report it.
  stderr.on('error', () => {})
  let input: Input | undefined
  let hasStatus = false
  const showStatus = (text: string): void => {
    // A line that wraps could not be cleared.
    if (hasStatus || text !== '')
      stderr.write(`\r\u001B[K${text.slice(0, (stderr.columns || 80) - 1)}`)
    hasStatus = text !== ''
  }
  return {
    environment: process.env,
    get columns() {
      return process.stdout.isTTY ? process.stdout.columns : undefined
    },
    isInteractive: stdin.isTTY,
    print: (data) => output.print(data),
    printConfirmed: (data) => output.printConfirmed(data),
    printMessage(line) {
      showStatus('')
      stderr.write(`${line}\n`)
    },
    showStatus: stderr.isTTY && process.env['TERM'] !== 'dumb' ? showStatus : undefined,
    input: () =>
      (input ??= fstatSync(0).isFile()
        ? createReadStream('', { fd: 0, autoClose: false, highWaterMark: FILE_READ_BYTES })
        : stdin),
    onStop(stop) {
      const onSignal = (): void => {
        const ignore = (): void => {}
        for (const signal of signals) process.on(signal, ignore)
        afterSignalRepeats(() => signals.forEach((signal) => process.off(signal, ignore)))
        for (const signal of signals) process.off(signal, onSignal)
        stop('interrupted')
      }
      for (const signal of signals) process.on(signal, onSignal)
      output.onUnread = () => stop('unread')
      return () => {
        for (const signal of signals) process.off(signal, onSignal)
        output.onUnread = endProcess
      }
    },
    async prompt(question) {
      if (!stdin.isTTY || !stderr.isTTY) return undefined
      const { createInterface } = await import('node:readline/promises')
      const reader = createInterface({ input: stdin, output: stderr })
      let reply: string | undefined
      const closed = new Promise<void>((resolve) => void reader.once('close', resolve))
      const prompted = reader.question(question).then(
        (line) => void (reply = line),
        () => {},
      )
      await Promise.race([prompted, closed])
      reader.close()
      // Ctrl-C and Ctrl-D count as an empty reply. Neither echoes a newline, so print one.
      if (reply === undefined) stderr.write('\n')
      return reply ?? ''
    },
  }
}

/** Whether a write error means that the reader closed the pipe or socket, as `head` does. That is not a failure. */
function isReaderGone({ code }: NodeJS.ErrnoException): boolean {
  return code === 'EPIPE' || code === 'ECONNRESET' || code === 'EOF'
}

/** Output was lost, for example on a full disk, so the process must fail whatever the command returns. */
function failForOutput(error: NodeJS.ErrnoException): void {
  process.stderr.write(
    `samsa: cannot write the output: ${describeSystemError(error, error.message)}.\n`,
  )
  process.once('exit', () => void (process.exitCode = ExitCode.failed))
}

function endProcess(): void {
  process.exit(ExitCode.done)
}

/** Wraps stdout, without touching the stream until the first write. */
class Output {
  onUnread: () => void
  #isWatched = false
  #isUnread = false
  #waiting: (() => void)[] = []

  constructor() {
    this.onUnread = endProcess
  }

  print(data: string | Uint8Array): Promise<void> | undefined {
    if (this.#isUnread) return undefined
    if (!this.#isWatched) this.#watch()
    if (process.stdout.write(data)) return undefined
    return new Promise((resolve) => void this.#waiting.push(resolve))
  }

  printConfirmed(data: Uint8Array): Promise<boolean> {
    if (this.#isUnread) return Promise.resolve(false)
    if (!this.#isWatched) this.#watch()
    return new Promise((resolve) => void process.stdout.write(data, (error) => resolve(!error)))
  }

  #watch(): void {
    this.#isWatched = true
    process.stdout.on('drain', () => this.#resumeWriters())
    process.stdout.on('error', (error: NodeJS.ErrnoException) => {
      const isFirst = !this.#isUnread
      this.#isUnread = true
      if (isFirst && !isReaderGone(error)) failForOutput(error)
      if (isFirst) this.onUnread()
      this.#resumeWriters()
    })
  }

  #resumeWriters(): void {
    for (const resolve of this.#waiting.splice(0)) resolve()
  }
}
