import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire, stripTypeScriptTypes } from 'node:module'
import { join } from 'node:path'
import { cpuSecondsOfAll } from '../saturate/process-stats.ts'
import type {
  BenchJob,
  BullLibrary,
  QueueAddress,
  SamsaLibrary,
  Starts,
  WorkerCommand,
} from './worker-process.ts'

const RESPONSE_MS_MAX = 120_000
const SENDS_IN_FLIGHT = 2000

interface Sender {
  send(job: BenchJob): Promise<unknown>
  close(): Promise<void>
}

export interface SideSetup extends QueueAddress {
  readonly serverPid: number
  /** A temporary directory. */
  readonly directory: string
  readonly profileDirectory: string | undefined
}

/** One product's queue, with a sender in this process and a worker in another. */
export class QueueSide {
  readonly setup: SideSetup
  readonly #sender: Sender
  readonly #worker: ChildProcess
  readonly #exited: Promise<unknown>

  private constructor(setup: SideSetup, sender: Sender) {
    const { directory, product, name, profileDirectory } = setup
    // The worker runs as JavaScript, because Node's TypeScript loader would count toward its memory.
    const script = join(directory, `${product}-${name}.mjs`)
    const source = readFileSync(new URL('worker-process.ts', import.meta.url), 'utf8')
    writeFileSync(script, stripTypeScriptTypes(source))
    const execArgv =
      profileDirectory === undefined
        ? []
        : [
            '--cpu-prof',
            `--cpu-prof-dir=${profileDirectory}`,
            `--cpu-prof-name=${product}-${name}.cpuprofile`,
          ]
    this.setup = setup
    this.#sender = sender
    this.#worker = fork(script, [JSON.stringify(setup)], { execArgv })
    this.#exited = once(this.#worker, 'exit')
  }

  static async open(setup: SideSetup): Promise<QueueSide> {
    return new QueueSide(setup, await openSender(setup))
  }

  get workerPid(): number {
    return this.#worker.pid!
  }

  /** The CPU time of the worker and the server. */
  get cpuSeconds(): number {
    return cpuSecondsOfAll([this.workerPid, this.setup.serverPid])
  }

  send(times: Omit<BenchJob, 'to'>): Promise<unknown> {
    return this.#sender.send({ to: 'ada@example.com', ...times })
  }

  async sendMany(count: number, timesOf: (index: number) => Omit<BenchJob, 'to'>): Promise<void> {
    for (let first = 0; first < count; first += SENDS_IN_FLIGHT) {
      const length = Math.min(SENDS_IN_FLIGHT, count - first)
      await Promise.all(Array.from({ length }, (_, index) => this.send(timesOf(first + index))))
    }
  }

  async collect(count: number): Promise<Starts> {
    return (await this.run({ collect: count })) as Starts
  }

  async run(command: WorkerCommand): Promise<unknown> {
    this.#worker.send(command)
    const signal = AbortSignal.timeout(RESPONSE_MS_MAX)
    const message: Promise<unknown[]> = once(this.#worker, 'message', { signal }).catch(() => [])
    const [response] = await Promise.race([message, this.#exited.then(() => [])])
    if (response !== undefined) return response
    throw new Error(
      `${this.setup.product}'s worker exited or timed out during ${JSON.stringify(command)}`,
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#worker.connected) this.#worker.disconnect()
    await Promise.all([this.#exited, this.#sender.close()])
  }
}

async function openSender({ product, entry, host, port, name }: QueueAddress): Promise<Sender> {
  const load = createRequire(entry)
  if (product === 'BullMQ') {
    const { Queue } = load('bullmq') as BullLibrary
    const defaultJobOptions = { removeOnComplete: true }
    const queue = new Queue(name, { connection: { host, port }, defaultJobOptions })
    return { send: (job) => queue.add('email', job), close: () => queue.close() }
  }
  const library = load('samsa/queue') as SamsaLibrary
  const queue = await library.openQueue({ brokers: [`${host}:${port}`], topic: name })
  return {
    send: (job) => queue.send(job, job.dueMs === undefined ? {} : { at: new Date(job.dueMs) }),
    close: () => queue.close(),
  }
}
