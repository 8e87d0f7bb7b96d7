import { Readable } from 'node:stream'
import { runCommand } from '../../src/run-command.ts'

/** A command's exit code and output. */
export interface CommandResult {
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
  replies?: readonly string[],
  input: readonly Uint8Array[] = [],
  ctrlC?: Promise<unknown>,
): Promise<CommandResult> {
  const output = { stdout: '', stderr: '' }
  const left = replies === undefined ? undefined : [...replies]
  const code = await runCommand(argv, {
    environment,
    columns: environment['COLUMNS'] === undefined ? undefined : Number(environment['COLUMNS']),
    isInteractive: false,
    input: () => Readable.from(input),
    onStop: (stop) => {
      void ctrlC?.then(() => stop('interrupted'))
      return () => {}
    },
    print: (data) => {
      output.stdout += typeof data === 'string' ? data : Buffer.from(data).toString()
      return undefined
    },
    printMessage: (text) => void (output.stderr += `${text}\n`),
    prompt: (question) => {
      if (left === undefined) return Promise.resolve(undefined)
      output.stderr += question
      return Promise.resolve(left.shift() ?? '')
    },
  })
  return { code, ...output }
}
