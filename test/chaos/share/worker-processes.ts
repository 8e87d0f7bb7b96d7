import { type ChildProcess, fork } from 'node:child_process'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ClusterProcesses } from '../../support/cluster-processes.ts'
import { endProcess } from '../../support/end-process.ts'
import type { Delivery } from './checks.ts'
import { parseJournal } from './journal.ts'

const acquireModes = ['record_limit', 'record_limit', 'batch_optimized', 'record_limit'] as const

/** The workers of the share campaign. Each process has its own journal and log in the cluster's directory. */
export class WorkerProcesses {
  readonly slots: readonly number[] = [...acquireModes.keys()]
  /** How often the workers have started a job. */
  attempts = 0
  /** The worker that has started a job most recently, and so is likely to hold locks. */
  busySlot = 0
  readonly #cluster: ClusterProcesses
  readonly #running = new Map<number, ChildProcess>()
  readonly #names: string[] = []
  #crash: Error | undefined = undefined

  constructor(cluster: ClusterProcesses) {
    this.#cluster = cluster
  }

  start(slot: number): void {
    const name = `worker-${this.#names.length + 1}`
    const path = join(this.#cluster.folder, name)
    const log = openSync(`${path}.log`, 'a')
    // A worker can be killed before it has opened its journal.
    closeSync(openSync(`${path}.journal`, 'wx'))
    const words = [acquireModes[slot]!, this.#cluster.bootstrap, `${path}.journal`]
    const child = fork(new URL('worker.ts', import.meta.url), words, {
      stdio: ['ignore', 'ignore', log, 'ipc'],
    })
    closeSync(log)
    child.on('message', (count: number) => {
      this.attempts += count
      this.busySlot = slot
    })
    child.once('exit', () => {
      if (child.killed) return
      this.#crash ??= new Error(`${name} has exited:\n${readFileSync(`${path}.log`, 'utf8')}`)
    })
    this.#names.push(name)
    this.#running.set(slot, child)
  }

  /** Throws if a worker has exited by itself. */
  ensureNoCrash(): void {
    if (this.#crash !== undefined) throw this.#crash
  }

  async kill(slot: number): Promise<void> {
    await endProcess(this.#running.get(slot)!, 'SIGKILL')
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((slot) => this.kill(slot)))
  }

  readDeliveries(): Delivery[] {
    return this.#names.flatMap((name) =>
      parseJournal(name, readFileSync(join(this.#cluster.folder, `${name}.journal`), 'utf8')),
    )
  }
}
