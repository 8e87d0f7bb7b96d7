import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type FileHandle, mkdir, open, readdir, readlink, realpath, rename } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import { CommandError } from './command-error.ts'
import { ExitCode } from './exit-code.ts'
import { isNotFound } from './system-error.ts'
import type { Terminal } from './terminal.ts'

/**
 * Runs `samsa` with `argv` in the background, and writes its output to the file `logName` in `$LOG_DIR`. Like
 * `-daemon` of Apache Kafka's scripts, it does not wait until the process is ready. Resolves with the exit code.
 */
export async function startDaemon(
  terminal: Terminal,
  logName: string,
  argv: readonly string[],
): Promise<number> {
  const path = resolve(terminal.environment['LOG_DIR'] || 'logs', logName)
  await using log = await openNewLog(terminal, path).catch((cause: Error) => {
    const message = `Cannot write the log: ${cause.message}. Set LOG_DIR to a writable directory.`
    throw new CommandError(message, { cause })
  })
  // A link with a tool's name would select the tool a second time.
  const script = await realpath(process.argv[1]!)
  const child = spawn(process.execPath, [...process.execArgv, script, ...argv], {
    detached: true,
    stdio: ['ignore', log.fd, log.fd],
  })
  await once(child, 'spawn')
  child.unref()
  terminal.printMessage(`Samsa runs as process ${child.pid} and logs to ${path}.`)
  return ExitCode.done
}

/** A script that waits for a line must not find the previous run's. That run's log is kept, because it explains a crash. */
async function openNewLog(terminal: Terminal, path: string): Promise<FileHandle> {
  await mkdir(dirname(path), { recursive: true })
  const realPath = join(await realpath(dirname(path)), basename(path))
  const writers = await findWriters()
  // Replacing the log of a running process would leave that process without one.
  let suffix = 1
  while (writers.has(`${realPath}.${suffix}`)) suffix++
  await rename(path, `${path}.${suffix}`).catch((error: unknown) => {
    if (!isNotFound(error)) throw error
  })
  const pid = writers.get(realPath)
  if (pid !== undefined)
    terminal.printMessage(`Process ${pid} is still running, and now logs to ${path}.${suffix}.`)
  return open(path, 'a')
}

/** Returns the PIDs of running processes by the file that is their stdout. Only Linux shows that. */
async function findWriters(): Promise<ReadonlyMap<string, string>> {
  const writers = new Map<string, string>()
  for (const name of await readdir('/proc').catch(() => [])) {
    const file = /^\d+$/.test(name) && (await readlink(`/proc/${name}/fd/1`).catch(() => false))
    if (typeof file === 'string') writers.set(file, name)
  }
  return writers
}
