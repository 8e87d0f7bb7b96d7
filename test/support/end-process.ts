import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'

/** Signals the process if it is still running. Resolves with its exit code, or null if a signal terminated it. */
export async function endProcess(
  child: ChildProcess,
  signal: 'SIGINT' | 'SIGKILL' | 'SIGTERM',
): Promise<number | null> {
  if (child.exitCode !== null || child.signalCode !== null) return child.exitCode
  const exited = once(child, 'exit')
  child.kill(signal)
  await exited
  return child.exitCode
}
