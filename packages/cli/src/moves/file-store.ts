/**
 * Keeps the state of a running reassignment in files, so that a later command can resume or cancel it if this process
 * is killed. Each process has its own directory. The directory's name identifies the process, so one rename takes it
 * over, and only one of several commands succeeds.
 */
import { createHash, randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { mkdir, readdir, readFile, rename, rm, rmdir, writeFile } from 'node:fs/promises'
import { hostname } from 'node:os'
import { basename, dirname, join } from 'node:path'
import type { ExecutionStore } from '@samsa/reassignment'
import { CommandError } from '../frame/command-error.ts'
import type { Terminal } from '../frame/terminal.ts'
import { describeSystemError } from '../frame/system-error.ts'

/** The process ID, its start time, a random part and the host name. */
const STORE_NAME = /^(\d+)-(\d*)-\w+@(.*)$/
/** The executor's keys contain no underscore. */
const JOB_KEY = '_job'

/** Identifies what a command does, so that the same command can continue it. */
export interface Job {
  /** The command for messages, such as `samsa broker empty 3`. */
  readonly command: string
  /** Distinguishes jobs that have the same `command`. */
  readonly digest?: string
  /** In bytes per second. */
  readonly throttle?: number | undefined
}

/** `request` holds the options that decide what the command moves. */
export function createJob(command: string, request: unknown): Job {
  return { command, digest: createHash('sha256').update(JSON.stringify(request)).digest('hex') }
}

export function isSameJob(one: Job, other: Job): boolean {
  return one.command === other.command && one.digest === other.digest
}

export interface FoundStore {
  readonly path: string
  readonly job: Job
  readonly pid: number
  readonly host: string
  /** A process on another machine that shares the directory is `remote`, and may or may not be running. */
  readonly owner: 'running' | 'ended' | 'remote'
}

/** The directory for a cluster's stores. Undefined if the user has no home directory. */
export function stateDirectoryOf(
  { XDG_STATE_HOME, LOCALAPPDATA, HOME }: Terminal['environment'],
  clusterId: string,
): string | undefined {
  const base = XDG_STATE_HOME || LOCALAPPDATA || (HOME && join(HOME, '.local/state'))
  const name = `cluster-${encodeURIComponent(clusterId)}`
  return base ? join(base, 'samsa/reassignments', name) : undefined
}

export async function findStores(directory: string | undefined): Promise<readonly FoundStore[]> {
  if (directory === undefined) return []
  const found: FoundStore[] = []
  for (const name of await readdir(directory).catch(() => [])) {
    const [, digits, startTime = '', host = ''] = STORE_NAME.exec(name) ?? []
    if (digits === undefined) continue
    const [path, pid] = [join(directory, name), Number(digits)]
    const job = await readJson(join(path, `${JOB_KEY}.json`)).catch(() => undefined)
    const owner = host !== hostLabel() ? 'remote' : isAlive(pid, startTime) ? 'running' : 'ended'
    found.push({ path, job: (job as Job | undefined) ?? { command: 'samsa' }, pid, host, owner })
  }
  return found
}

const readJson = async (path: string): Promise<unknown> => JSON.parse(await readFile(path, 'utf8'))

const hostLabel = (): string => encodeURIComponent(hostname())

/** A process's state and start time on Linux. The start time tells it from a later process with the same ID. */
function readProcessStatus(pid: number): { state: string; startTime: string } | undefined {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ')
    return { state: fields[0]!, startTime: fields[19]! }
  } catch {
    return undefined
  }
}

function isAlive(pid: number, startTime: string): boolean {
  const status = readProcessStatus(pid)
  if (status !== undefined) return status.state !== 'Z' && status.startTime === startTime
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

/** This process's store, with a file for each key. If it cannot be written, it warns once and the command continues. */
export class FileStore implements ExecutionStore {
  readonly #path: string
  readonly #job: Job
  readonly #terminal: Terminal
  #hasWarned = false

  constructor(directory: string, job: Job, terminal: Terminal) {
    const startTime = readProcessStatus(process.pid)?.startTime ?? ''
    const name = `${process.pid}-${startTime}-${randomUUID().slice(0, 8)}@${hostLabel()}`
    this.#path = join(directory, name)
    this.#job = job
    this.#terminal = terminal
  }

  /** Takes over the store of a process that has ended. Rejects with `CommandError`. */
  static async takeOver(found: FoundStore, terminal: Terminal): Promise<FileStore> {
    const store = new FileStore(dirname(found.path), found.job, terminal)
    try {
      await rename(found.path, store.#path)
      return store
    } catch (error) {
      const reason = describeSystemError(error, 'another command has just done so')
      throw new CommandError(`cannot take over ${found.path}: ${reason}.`, { cause: error })
    }
  }

  /** Rejects with `CommandError` if a file is damaged. */
  async load(): Promise<ReadonlyMap<string, unknown>> {
    const values = new Map<string, unknown>()
    for (const name of await readdir(this.#path).catch(() => [])) {
      const key = basename(name, '.json')
      if (key === name || key === JOB_KEY) continue
      try {
        values.set(key, await readJson(join(this.#path, name)))
      } catch (error) {
        throw new CommandError(
          `cannot read ${join(this.#path, name)}: ${describeSystemError(error, 'no such file')}. ` +
            'Delete its directory, and check for leftover replication throttles.',
        )
      }
    }
    return values
  }

  async save(key: string, value: unknown): Promise<void> {
    try {
      const created = await mkdir(this.#path, { recursive: true, mode: 0o700 })
      if (created !== undefined) await this.#write(JOB_KEY, this.#job)
      await this.#write(key, value)
    } catch (error) {
      if (this.#hasWarned) return
      this.#hasWarned = true
      const reason = describeSystemError(error, 'it cannot be created')
      this.#terminal.printMessage(
        `warning: cannot write to ${dirname(this.#path)}: ${reason}. If this command is killed, ` +
          'its throttles stay. XDG_STATE_HOME selects another directory.',
      )
    }
  }

  async #write(key: string, value: unknown): Promise<void> {
    const path = join(this.#path, `${key}.json`)
    await writeFile(`${path}.tmp`, JSON.stringify(value), { flush: true })
    await rename(`${path}.tmp`, path)
  }

  async clear(): Promise<void> {
    try {
      await rm(this.#path, { recursive: true, force: true })
      await rmdir(dirname(this.#path))
    } catch {
      // The cluster's directory was never created, or holds the stores of other commands.
    }
  }
}
