import { Readable } from 'node:stream'
import { runCommand } from '../../src/run-command.ts'

/** What a command said, and how it ended. */
export interface Ended {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/**
 * Runs `samsa` in this process; `answers` is what somebody at the terminal types, without which nobody is there,
 * `input` what is piped in, in these chunks, and `ctrlC` when Ctrl-C is pressed. With `COLUMNS` in the
 * environment, stdout is a terminal.
 */
export async function run(
  argv: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  answers?: readonly string[],
  input: readonly Uint8Array[] = [],
  ctrlC?: Promise<unknown>,
): Promise<Ended> {
  const said = { stdout: '', stderr: '' }
  const left = answers === undefined ? undefined : [...answers]
  const code = await runCommand(argv, {
    environment,
    columns: environment['COLUMNS'] === undefined ? undefined : Number(environment['COLUMNS']),
    isTyped: false,
    input: () => Readable.from(input),
    onStop: (stop) => {
      void ctrlC?.then(() => stop('interrupted'))
      return () => {}
    },
    print: (data) => {
      said.stdout += typeof data === 'string' ? data : Buffer.from(data).toString()
      return undefined
    },
    tell: (text) => void (said.stderr += `${text}\n`),
    ask: (question) => {
      if (left === undefined) return Promise.resolve(undefined)
      said.stderr += question
      return Promise.resolve(left.shift() ?? '')
    },
  })
  return { code, ...said }
}
