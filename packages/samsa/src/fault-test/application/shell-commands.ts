/** Turns the shell commands of `--stored` and `--submit` into the options of `faultTest`. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Readable } from 'node:stream'
import { tryParseJson } from '@samsa/base'
import { findId, type SharedOptions } from '../settings.ts'
import { HAS_PROCESS_GROUPS, killWhenOrphaned, signalGroup } from './process-group.ts'

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024

export interface ShellOptions {
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly timeoutMs: number
  /** Whether the test runs on a terminal, which sudo, ssh and psql may need. */
  readonly isInteractive: boolean
}

export function listWithShell(command: string, options: ShellOptions): SharedOptions['stored'] {
  return async ({ run }) => splitRows(await runShell(command, run, '', options))
}

/** Returns the lines of a listing, or the items of its JSON array, which an HTTP API may wrap in an object. */
export function splitRows(listing: string): string[] {
  return (
    findJsonArray(listing)?.map((row) => (typeof row === 'string' ? row : JSON.stringify(row))) ??
    listing
      .split('\n')
      .map((line) => line.trim())
      .filter(Boolean)
  )
}

function findJsonArray(text: string): readonly unknown[] | undefined {
  const json = tryParseJson(text)
  if (Array.isArray(json)) return json as unknown[]
  // An object with an ID outside its arrays is a single row, such as an order with its items.
  const [only, ...others] = Object.values(json ?? {}).filter((it) => findId(JSON.stringify(it)))
  return Array.isArray(only) && others.length === 0 ? (only as unknown[]) : undefined
}

export function submitWithShell(command: string, options: ShellOptions): SharedOptions['submit'] {
  return (records, { run }) => {
    const lines = records.map(({ id, key, value, headers }) =>
      JSON.stringify({ id, key, value: String(value), headers }),
    )
    return runShell(command, run, `${lines.join('\n')}\n`, options)
  }
}

/**
 * Killing only the shell of a command that hangs would leave its programs running, so it gets a process group to kill.
 * Node.js creates a group only together with a session, which has no terminal, so an interactive test does without.
 */
async function runShell(
  command: string,
  run: string,
  input: string,
  { environment, timeoutMs, isInteractive }: ShellOptions,
): Promise<string> {
  const env = { ...environment, SAMSA_RUN: run }
  const hasGroup = HAS_PROCESS_GROUPS && !isInteractive
  const child = spawn(command, { env, shell: true, detached: hasGroup })
  await once(child, 'spawn')
  const endWatch = hasGroup ? killWhenOrphaned(child.pid!) : undefined
  const signal = AbortSignal.timeout(timeoutMs)
  // A command may exit without reading its input.
  child.stdin.on('error', () => {}).end(input)
  const [stdout, stderr] = await Promise.all([
    readOutput(child.stdout),
    readOutput(child.stderr),
    once(child, 'close', { signal }),
  ])
    .catch((error: Error) => {
      if (hasGroup) signalGroup(child, 'SIGKILL')
      else child.kill('SIGKILL')
      child.stdout.destroy()
      child.stderr.destroy()
      const problem = signal.aborted ? `did not end in ${timeoutMs} ms` : error.message
      throw new Error(`The command ${problem}: ${command}`)
    })
    .finally(endWatch)
  if (child.exitCode === 0) return stdout
  const end = child.signalCode ?? `code ${child.exitCode}`
  throw new Error(`The command exited with ${end}: ${command}\n${stderr}`)
}

async function readOutput(stream: Readable): Promise<string> {
  let text = ''
  for await (const chunk of stream.setEncoding('utf8')) {
    text += chunk as string
    if (text.length > OUTPUT_BYTES_MAX) throw new Error('printed too much')
  }
  return text
}
