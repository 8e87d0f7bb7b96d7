/** Turns the shell commands of `--stored` and `--submit` into the options of `faultTest`. */
import { exec } from 'node:child_process'
import type { SharedOptions } from '../settings.ts'

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024

export interface ShellOptions {
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly timeoutMs: number
}

export function listWithShell(command: string, options: ShellOptions): SharedOptions['stored'] {
  return async ({ run }) => {
    const lines = (await runShell(command, run, '', options)).split('\n')
    return lines.map((line) => line.trim()).filter(Boolean)
  }
}

export function submitWithShell(command: string, options: ShellOptions): SharedOptions['submit'] {
  return (records, { run }) => {
    const lines = records.map(({ id, key, value, headers }) =>
      JSON.stringify({ id, key, value: String(value), headers }),
    )
    return runShell(command, run, `${lines.join('\n')}\n`, options)
  }
}

function runShell(
  command: string,
  run: string,
  input: string,
  { environment, timeoutMs }: ShellOptions,
): Promise<string> {
  const env = { ...environment, SAMSA_RUN: run }
  const limits = { timeout: timeoutMs, killSignal: 'SIGKILL', maxBuffer: OUTPUT_BYTES_MAX } as const
  return new Promise((resolve, reject) => {
    const child = exec(command, { env, ...limits }, (error, stdout) =>
      error === null ? resolve(stdout) : reject(error),
    )
    // A command may exit without reading its input.
    child.stdin!.on('error', () => {}).end(input)
  })
}
