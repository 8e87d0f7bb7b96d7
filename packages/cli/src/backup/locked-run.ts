/** What the commands that change a store share: the lock, and stopping on a signal. */
import { readFileSync, readlinkSync } from 'node:fs'
import { hostname } from 'node:os'
import { type BackupStore, type LockHolder, type StoreLock, withLock } from '@samsa/backup'
import { formatDuration } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { CommandError } from '../frame/command-error.ts'
import type { Terminal } from '../frame/terminal.ts'

/** Aborts the task's signal on Ctrl-C or SIGTERM, so that it can save its progress and release the lock. */
export async function withStopSignal<Value>(
  terminal: Terminal,
  task: (signal: AbortSignal) => Promise<Value>,
): Promise<Value> {
  const stop = new AbortController()
  const undo = terminal.onStop(() =>
    stop.abort(new CommandError('interrupted. Run the command again to continue.')),
  )
  try {
    return await task(stop.signal)
  } catch (error) {
    stop.signal.throwIfAborted()
    throw error
  } finally {
    undo()
  }
}

export function withProcessLock<Value>(
  store: BackupStore,
  { terminal, signal, verb }: { terminal: Terminal; signal: AbortSignal; verb: 'create' | 'prune' },
  task: (lock: StoreLock) => Promise<Value>,
): Promise<Value> {
  const { clock, random } = createNodeDoors()
  const { pid } = process
  const name = `samsa backup ${verb} on ${hostname()} (process ${pid})`
  const holder = { name, pid, pidNamespace: readPidNamespace() }
  const onWait = (other: string, waitMsMax: number): void =>
    terminal.printMessage(
      `The store is locked by ${other}. If that was killed, its lock expires in ${formatDuration(waitMsMax)}; waiting.`,
    )
  return withLock(store, { clock, random, holder, hasEnded, onWait, signal }, task)
}

/** Containers can share a host name, but not see each other's processes. Only Linux reveals which ones do. */
export function readPidNamespace(): string | undefined {
  try {
    const bootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
    return `${hostname()} ${bootId} ${readlinkSync('/proc/self/ns/pid')}`
  } catch {
    return undefined
  }
}

export function hasEnded({ pid = 0, pidNamespace }: LockHolder): boolean {
  if (pid <= 0 || pidNamespace === undefined || pidNamespace !== readPidNamespace()) return false
  try {
    process.kill(pid, 0)
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH'
  }
}
