import { Readable } from 'node:stream'
import { runCommand } from '../../src/run-command.ts'

/** A command's exit code and output. */
export interface Ended {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/**
 * Runs `samsa` in this process. `replies` are typed at prompts; without them there is no terminal to prompt on.
 * `input` is stdin, in these chunks. `ctrlC` resolves when Ctrl-C is pressed. If `environment` has `COLUMNS`,
 * stdout is a terminal.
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
