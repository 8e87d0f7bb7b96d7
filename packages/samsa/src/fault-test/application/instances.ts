import { backoffMs, type Clock, sleep } from '@samsa/base'
import type * as api from '../../../types/testing.d.ts'
import { withTimeout } from '../../testing/wait.ts'
import { describeThrown, type Finding, FindingError, notRun } from '../finding.ts'
import type { FaultTestSettings } from '../settings.ts'
import type { Timeline } from '../timeline.ts'
import type { Instance, Launcher } from './launcher.ts'

/** Exiting is a correct response to some errors, such as fencing. An instance that keeps exiting has failed. */
const EXITS_PER_FAULT_MAX = 5
const BACKOFF_MS = 100
const BACKOFF_MS_MAX = 2000

export interface InstancesOptions {
  readonly settings: FaultTestSettings
  readonly launcher: Launcher
  readonly clock: Clock
  readonly timeline: Timeline
  readonly context: Omit<api.ApplicationContext, 'instance' | 'exit'>
  readonly fail: (error: unknown) => void
  /** Resolves when the current fault has ended. */
  readonly waitForFault: () => Promise<unknown>
  /** Prepares the cluster for the successor of an instance that has ended. */
  readonly cleanUp: () => Promise<void>
}

/** The running instances of the application. Like a supervisor, it restarts one that exits after a fault. */
export class Instances {
  readonly #options: InstancesOptions
  readonly #running = new Map<number, Instance>()
  /** Instances that are stopping, which a failed seed must not wait for. */
  readonly #stopping = new Set<Instance>()
  readonly #all: Instance[] = []
  readonly #starts: Promise<unknown>[] = []
  /** How often each instance has exited since the last fault; undefined before the first fault. */
  #exits: Map<number, number> | undefined
  #isClosed = false

  constructor(options: InstancesOptions) {
    this.#options = options
  }

  get areProcesses(): boolean {
    return this.#options.launcher.startsProcesses
  }

  get runningCount(): number {
    return this.#running.size
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** The last lines of the latest process that has printed any. */
  get output(): string | undefined {
    return this.#all.findLast(({ output }) => output)?.output
  }

  async start(): Promise<void> {
    const { instances, callsSend } = this.#options.settings
    await Promise.all(Array.from({ length: instances }, (_, index) => this.#start(index)))
    if (callsSend && this.#running.get(0)?.send === undefined)
      throw notRun('Without input or submit, start must return { send, stop }.')
  }

  /** Sends all records of a key through the same instance, because instances have no common order. */
  async send(record: api.WorkloadRecord & { readonly id: string }, hash: number): Promise<void> {
    const instance = this.#running.get(hash % this.#options.settings.instances)
    if (instance === undefined) throw new Error('the application is restarting')
    await instance.send!(record)
  }

  allowExits(): void {
    this.#exits = new Map()
  }

  async restart(how: 'stop' | 'kill'): Promise<void> {
    // Without a running first instance, it has just exited, and its restart is already in progress.
    if (!this.#running.has(0)) return
    await this.#end(0, how)
    await this.#options.cleanUp()
    await this.#start(0)
  }

  /** Restarts all running instances, because a request does not show which of them has sent it. */
  async restartAll(how: 'stop' | 'kill', whileDown?: () => unknown): Promise<void> {
    const indexes = [...this.#running.keys()]
    const ends = await Promise.allSettled(indexes.map((index) => this.#end(index, how)))
    for (const end of ends) {
      // A stop function may pass on the error that the fault has caused.
      if (
        end.status === 'rejected' &&
        (end.reason as Partial<FindingError>).finding?.outcome !== 'application-failed'
      )
        throw end.reason
    }
    await whileDown?.()
    if (!this.#isClosed) await this.#options.cleanUp()
    await Promise.all(indexes.map((index) => this.#start(index)))
  }

  /** Ends all instances. An application in this process cannot be killed, and is stopped instead. */
  async close(how: 'stop' | 'kill'): Promise<void> {
    this.#isClosed = true
    const killed = how === 'kill' ? [...this.#stopping].map(async (it) => it.kill?.()) : []
    const ended = [...this.#running.keys()].map((index) => this.#end(index, how))
    const ends = await Promise.allSettled([...killed, ...ended])
    if (this.areProcesses) await Promise.allSettled(this.#starts)
    for (const end of ends) if (end.status === 'rejected') throw end.reason
  }

  async #start(index: number): Promise<void> {
    if (this.#isClosed) return
    const { context, fail, launcher } = this.#options
    this.#record(index, 'starts')
    const onExit = (finding: Finding): void =>
      void started.then((instance) => this.#onExit(index, instance, finding)).catch(fail)
    const started = launcher
      .start({ ...context, brokers: [...context.brokers], instance: index, onExit })
      .then(async (instance) => {
        this.#all.push(instance)
        // A start that has timed out may still succeed.
        if (this.#isClosed) await (instance.kill?.() ?? instance.stop())
        else this.#running.set(index, instance)
        return instance
      })
    this.#starts.push(started)
    await this.#call('start', 'not-started', started)
  }

  async #end(index: number, how: 'stop' | 'kill'): Promise<void> {
    const instance = this.#running.get(index)!
    this.#running.delete(index)
    this.#stopping.add(instance)
    const killed = how === 'kill' ? instance.kill?.() : undefined
    this.#record(index, killed === undefined ? 'is stopped' : 'is killed')
    const ended = killed ?? instance.stop()
    // A process is killed if it ignores SIGTERM, so its end needs no time limit.
    await (this.areProcesses ? ended : this.#call('stop', 'not-stopped', ended))
    this.#stopping.delete(instance)
  }

  async #onExit(index: number, instance: Instance, finding: Finding): Promise<void> {
    if (this.#running.get(index) !== instance) return
    const { cleanUp, clock, waitForFault } = this.#options
    const exits = this.#exits?.get(index) ?? 0
    if (this.#exits === undefined || exits >= EXITS_PER_FAULT_MAX) throw new FindingError(finding)
    this.#exits.set(index, exits + 1)
    this.#running.delete(index)
    this.#record(index, 'exits')
    if (!this.areProcesses) {
      // After a fatal error, the clients may also fail to close.
      await this.#call(
        'stop',
        'not-stopped',
        instance.stop().catch(() => {}),
      )
    }
    await waitForFault()
    if (exits > 0) await sleep(clock, backoffMs(exits, BACKOFF_MS, BACKOFF_MS_MAX))
    if (!this.#isClosed) await cleanUp()
    await this.#start(index)
  }

  #record(index: number, event: string): void {
    const { settings, timeline } = this.#options
    timeline.add(`${settings.instances === 1 ? 'the application' : `instance ${index}`} ${event}`)
  }

  async #call(name: string, outcome: Finding['outcome'], work: Promise<unknown>): Promise<void> {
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
