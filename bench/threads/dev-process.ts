import { spawn } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { endProcess } from '@samsa/test/end-process'
import { eventually } from '@samsa/test/eventually'

const entry = fileURLToPath(new URL('../../packages/cli/bin/start.mjs', import.meta.url))

export interface DevProcess {
  readonly pid: number
  readonly bootstrap: string
  /** Time from process start until all nodes are ready. */
  readonly startupMs: number
}

/** Runs `samsa dev --brokers N` on a new directory until the callback completes. */
export async function withDevProcess(
  brokers: number,
  use: (dev: DevProcess) => Promise<void>,
  nodeOptions: readonly string[] = [],
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'samsa-threads-'))
  const readyFile = join(folder, 'ready.json')
  const args = ['dev', '--brokers', String(brokers), '--port', '0', '--log-level', 'warn']
  const places = ['--data', join(folder, 'data'), '--ready-file', readyFile]
  const child = spawn(process.execPath, [...nodeOptions, entry, ...args, ...places], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  try {
    const text = await eventually('samsa dev is ready', () =>
      readFile(readyFile, 'utf8').catch(() => undefined),
    )
    const { listeners, pid, startupMs } = JSON.parse(text) as DevProcess & {
      listeners: Record<string, string>
    }
    await use({ pid, bootstrap: listeners['PLAINTEXT']!, startupMs })
  } finally {
    await endProcess(child, 'SIGKILL')
    await rm(folder, { recursive: true, force: true })
  }
}
