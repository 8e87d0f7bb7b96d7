import { type ChildProcess, fork } from 'node:child_process'
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { buildSync } from 'esbuild'
import { endProcess } from '../../support/end-process.ts'
import { eventually } from '../../support/eventually.ts'
import { WAIT_MS_MAX } from '../support/cluster-campaign.ts'
import type { Group } from './jobs.ts'
import { type Journal, parseJournal } from './journal.ts'

const slotGroups: readonly Group[] = ['jobs-workers', 'jobs-workers', 'jobs-workers', 'audit']

interface WorkerProcess {
  readonly name: string
  readonly slot: number
  readonly child: ChildProcess
  isWorking: boolean
}

/** Keeps one worker process running in each slot, as a supervisor would. Each has its own journal and log. */
export class WorkerProcesses {
  readonly slots: readonly number[] = [...slotGroups.keys()]
  /** When workers were found killed, by the campaign or by a job. */
  readonly killTimesMs: number[] = []
  readonly #folder: string
  readonly #bootstrap: string
  readonly #started: WorkerProcess[] = []
  #failure: Error | undefined = undefined
  #isClosed = false

  constructor(folder: string, bootstrap: string) {
    this.#folder = folder
    this.#bootstrap = bootstrap
    // Workers start hundreds of times, and a bundle loads much faster than the sources.
    const entryPoints = [fileURLToPath(new URL('worker.ts', import.meta.url))]
    const outfile = join(folder, 'worker.mjs')
    buildSync({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' })
    for (const slot of this.slots) this.#start(slot)
  }

  /** Throws if a worker has exited without a reason. */
  ensureHealthy(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  async waitUntilWorking(slot: number): Promise<ChildProcess> {
    const findWorking = (): ChildProcess | undefined => {
      this.ensureHealthy()
      const { child, isWorking } = this.#started.findLast((it) => it.slot === slot)!
      return isWorking && !child.killed ? child : undefined
    }
    return eventually(`a worker is working in slot ${slot}`, findWorking, WAIT_MS_MAX)
  }

  async replace(slot: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const child = await this.waitUntilWorking(slot)
    child.kill(signal)
    await this.waitUntilWorking(slot)
  }

  async freeze(slot: number, frozenMs: number): Promise<void> {
    const child = await this.waitUntilWorking(slot)
    // `child.kill` would mark the process as killed.
    process.kill(child.pid!, 'SIGSTOP')
    await setTimeout(frozenMs)
    if (child.signalCode === null) process.kill(child.pid!, 'SIGCONT')
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#started.map(({ child }) => endProcess(child, 'SIGKILL')))
  }

  readJournal(group: Group): Journal {
    const journals = this.#started
      .filter(({ slot }) => slotGroups[slot] === group)
      .map(({ name }) =>
        parseJournal(name, readFileSync(join(this.#folder, `${name}.journal`), 'utf8')),
      )
    return {
      runs: journals.flatMap((it) => it.runs),
      reports: journals.flatMap((it) => it.reports),
    }
  }

  #start(slot: number): void {
    const name = `worker-${this.#started.length + 1}`
    const path = join(this.#folder, name)
    const log = openSync(`${path}.log`, 'a')
    // A worker can be killed before it has opened its journal.
    writeFileSync(`${path}.journal`, '')
    const words = [slotGroups[slot]!, this.#bootstrap, `${path}.journal`]
    const child = fork(join(this.#folder, 'worker.mjs'), words, {
      stdio: ['ignore', log, log, 'ipc'],
    })
    closeSync(log)
    const worker = { name, slot, child, isWorking: false }
    this.#started.push(worker)
    child.once('message', () => (worker.isWorking = true))
    child.once('exit', (code, signal) => {
      if (this.#isClosed) return
      if (signal === 'SIGKILL') this.killTimesMs.push(Date.now())
      if (signal === 'SIGKILL' || (code === 0 && child.killed)) return this.#start(slot)
      const output = readFileSync(`${path}.log`, 'utf8')
      this.#failure ??= new Error(`${name} has exited with ${signal ?? code}:\n${output}`)
    })
  }
}
