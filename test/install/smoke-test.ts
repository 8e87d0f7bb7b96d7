import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually } from '../support/eventually.ts'
import { run, type Shell } from './shell.ts'

const readySecondsMax = 60

/** A line that is long enough to be fetched with sendfile, so that the node loads the native library. */
const line = `${'hello'.repeat(60_000)}\n`

export interface SmokeTestResult {
  /** Time from running the command until the node is ready, including any installation that the command performs. */
  readonly readyMs: number
  /** Combined stdout and stderr of `samsa dev`. */
  readonly output: string
}

/**
 * Starts `samsa dev`, produces and consumes one record, and stops the node. `samsa` is the command line that runs
 * the installed CLI.
 */
export async function runSmokeTest(
  shell: Shell,
  samsa: readonly string[],
): Promise<SmokeTestResult> {
  const readyFile = join(shell.cwd, 'ready.json')
  const [command = '', ...args] = samsa
  const startedMs = performance.now()
  const options = ['-p', '0', '--ready-file', readyFile, '--log-level', 'info']
  const node = spawn(command, [...args, 'dev', ...options], {
    ...shell,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const ended = once(node, 'close')
  let devOutput = ''
  for (const stream of [node.stdout, node.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (devOutput += text))
  }
  const readyText = await eventually(
    'samsa dev is ready',
    () => {
      if (node.exitCode !== null)
        throw new Error(`samsa dev exited before it was ready: ${devOutput}`)
      return existsSync(readyFile) ? readFileSync(readyFile, 'utf8') : undefined
    },
    readySecondsMax * 1000,
  )
  const readyMs = Math.round(performance.now() - startedMs)
  const { pid, listeners } = JSON.parse(readyText) as {
    readonly pid: number
    readonly listeners: { readonly PLAINTEXT: string }
  }
  try {
    const broker = ['--bootstrap-server', listeners.PLAINTEXT]
    await run(shell, [...samsa, 'produce', 'greetings', ...broker], line)
    const { stdout } = await run(shell, [...samsa, 'consume', 'greetings', ...broker, '--exit'])
    if (stdout !== line)
      throw new Error(
        `samsa consume printed unexpected output: ${JSON.stringify(stdout.slice(0, 200))}`,
      )
  } finally {
    process.kill(pid, 'SIGTERM')
    await ended
  }
  return { readyMs, output: devOutput }
}
