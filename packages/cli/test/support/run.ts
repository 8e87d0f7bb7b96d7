import { Readable } from 'node:stream'
import { runCommand } from '../../src/run-command.ts'

/** A command's exit code and output. */
export interface CommandResult {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/**
 * Runs a `samsa` command in this process. Optional arguments simulate the user: answers to prompts (without them
 * there is no terminal to prompt on), chunks of stdin, and a promise that presses Ctrl-C when it resolves. Setting
 * `COLUMNS` in the environment makes stdout a terminal.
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
