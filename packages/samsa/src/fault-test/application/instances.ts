import type { Clock } from '@samsa/base'
import type * as api from '../../../types/testing.d.ts'
import { withTimeout } from '../../testing/wait.ts'
import { describeThrown, type Finding, FindingError } from '../finding.ts'
import type { FaultTestSettings } from '../settings.ts'
import type { Timeline } from '../timeline.ts'
import { notRun } from '../workload.ts'
import type { Instance, Launcher } from './launcher.ts'

/** Exiting is a correct response to some errors, such as fencing. A process that keeps exiting has failed. */
const EXITS_PER_FAULT_MAX = 5

export interface InstancesOptions {
  readonly settings: FaultTestSettings
  readonly launcher: Launcher
  readonly clock: Clock
  readonly timeline: Timeline
  readonly context: Omit<api.ApplicationContext, 'instance'>
  readonly fail: (error: unknown) => void
  /** Prepares the cluster for the restart of a process that has exited. */
  readonly beforeRestart: () => Promise<void>
}

/** The running instances of the application. Like a supervisor, it restarts a process that exits after a fault. */
export class Instances {
  readonly #options: InstancesOptions
  readonly #running = new Map<number, Instance>()
  /** Includes starts that have timed out, so that an instance that comes up late is still stopped. */
  readonly #starting = new Set<Promise<unknown>>()
  #exitsLeft = 0
  #isClosed = false

  constructor(options: InstancesOptions) {
    this.#options = options
  }

  get areProcesses(): boolean {
    return this.#options.launcher.startsProcesses
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  get output(): string | undefined {
    return this.#running.get(0)?.output || undefined
  }

  async start(): Promise<void> {
    const { instances, input } = this.#options.settings
    await Promise.all(Array.from({ length: instances }, (_, index) => this.#start(index)))
    if (input === undefined && this.#running.get(0)?.send === undefined)
      throw notRun('Without an input, start must return { send, stop }.')
  }

  /** Sends all records of a key through the same instance, because instances have no common order. */
  send(record: api.WorkloadRecord & { readonly id: string }, hash: number): Promise<unknown> {
    return this.#running.get(hash % this.#running.size)!.send!(record)
  }

  allowExits(): void {
    this.#exitsLeft = EXITS_PER_FAULT_MAX
  }

  async restart(how: 'stop' | 'kill', between: () => Promise<void>): Promise<void> {
    // Without a running first instance, it has just exited, and its restart is already in progress.
    if (!this.#running.has(0)) return
    await this.#end(0, how)
    await between()
    await this.#start(0)
  }

  /** Stops all instances. After a failure, a process is killed instead. */
  async close(how: 'stop' | 'kill'): Promise<void> {
    this.#isClosed = true
    const ends = await Promise.allSettled([...this.#running.keys()].map((it) => this.#end(it, how)))
    if (this.areProcesses) await Promise.allSettled(this.#starting)
    for (const end of ends) if (end.status === 'rejected') throw end.reason
  }

  async #start(index: number): Promise<void> {
    if (this.#isClosed) return
    const { context, launcher, timeline } = this.#options
    timeline.add('the application starts')
    const onExit = (finding: Finding): void => this.#onExit(index, finding)
    const started = launcher
      .start({ ...context, brokers: [...context.brokers], instance: index, onExit })
      .then(async (instance) => {
        if (!this.#isClosed) this.#running.set(index, instance)
        else await (instance.kill?.() ?? instance.stop())
      })
    this.#starting.add(started)
    await this.#call('start', 'not-started', started)
  }

  async #end(index: number, how: 'stop' | 'kill'): Promise<void> {
    const instance = this.#running.get(index)!
    this.#running.delete(index)
    const killed = how === 'kill' ? instance.kill?.() : undefined
    this.#options.timeline.add(`the application is ${killed === undefined ? 'stopped' : 'killed'}`)
    const ended = killed ?? instance.stop()
    // A process is killed if it ignores SIGTERM, so its end needs no time limit.
    await (this.areProcesses ? ended : this.#call('stop', 'not-stopped', ended))
  }

  #onExit(index: number, finding: Finding): void {
    const { beforeRestart, fail, timeline } = this.#options
    this.#running.delete(index)
    timeline.add(finding.text.replace(/^The(.*)\.$/, 'the$1'))
    if (this.#exitsLeft-- <= 0) return fail(new FindingError(finding))
    beforeRestart()
      .then(() => this.#start(index))
      .catch(fail)
  }

  async #call(name: string, outcome: Finding['outcome'], work: Promise<void>): Promise<void> {
    const { clock, settings } = this.#options
    const text = `The application's ${name} function did not return in ${settings.timeoutMs} ms.`
    try {
      await withTimeout(clock, settings.timeoutMs, work, () => new FindingError({ outcome, text }))
    } catch (error) {
      if (error instanceof FindingError) throw error
      throw new FindingError({
        outcome: 'application-failed',
        text: `The application's ${name} function threw an error.`,
        details: describeThrown(error),
      })
    }
  }
}
