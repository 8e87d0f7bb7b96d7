/** A command runs in a process group of its own, so that it can be killed together with the processes that it starts. */
import { type ChildProcess, spawn } from 'node:child_process'

/** The value of the option `detached`. Windows has no process groups. */
export const HAS_PROCESS_GROUPS: boolean = process.platform !== 'win32'

export function signalGroup(child: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (HAS_PROCESS_GROUPS) process.kill(-child.pid!, signal)
    else child.kill(signal)
  } catch {
    // The whole process group has already exited.
  }
}

/**
 * Kills a process group if this process dies, even by SIGKILL, which closes the pipe that a shell is reading. Returns
 * the function that ends the watch. On Windows, children end with their parent anyway.
 */
export function killWhenOrphaned(groupId: number): () => void {
  if (!HAS_PROCESS_GROUPS) return () => {}
  const shell = spawn('/bin/sh', ['-c', `read line || kill -s KILL -- -${groupId}`], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  })
  // The test also runs in an image without a shell.
  shell.on('error', () => {})
  return () => void shell.kill('SIGKILL')
}
