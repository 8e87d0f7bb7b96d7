import type { BackupOptions, BackupStore } from '@samsa/backup'
import { type Logger, silentLogger, sleep } from '@samsa/base'
import { Producer, type ProducerRecord } from '@samsa/client'
import { SimulatedBucket } from '@samsa/object-store/simulated'
import { Simulation, type SimulationSettings } from '@samsa/testkit'
import { textOf } from '../support/client-world.ts'
import { SimCluster } from '../support/sim-cluster.ts'

export interface BackupWorldOptions {
  readonly seed?: number
  /** The number of the source's nodes; 1 by default. The target has one. */
  readonly sourceNodes?: number
  /** Additional config lines for the nodes of each cluster. */
  readonly source?: readonly string[]
  readonly target?: readonly string[]
  readonly settings?: Partial<SimulationSettings>
  /** Receives a line for each event, for debugging. */
  readonly say?: ((line: string) => void) | undefined
}

const WAIT_MS_MAX = 180_000

const shareProperties = (nodeCount: number): string[] => [
  'share.coordinator.state.topic.num.partitions=1',
  `share.coordinator.state.topic.replication.factor=${nodeCount}`,
  `share.coordinator.state.topic.min.isr=${Math.min(nodeCount, 2)}`,
]

/** A cluster to back up, a bucket, and a cluster to restore into, which runs only after `target.start()`. */
export class BackupWorld {
  readonly simulation: Simulation
  readonly source: SimCluster
  readonly target: SimCluster
  readonly bucket: SimulatedBucket
  readonly #say: BackupWorldOptions['say']

  constructor(options: BackupWorldOptions = {}) {
    const { seed = 1, settings = {}, sourceNodes = 1, source = [], target = [] } = options
    this.#say = options.say
    this.simulation = new Simulation({ seed, settings })
    this.source = new SimCluster(this, 'A', sourceNodes, [
      ...shareProperties(sourceNodes),
      ...source,
    ])
    this.target = new SimCluster(this, 'B', 1, [...shareProperties(1), ...target])
    this.bucket = new SimulatedBucket(this.simulation.random('bucket'))
  }

  /** Starts the source and runs `body` in the simulation. Nothing needs to be stopped afterwards. */
  run<Value>(body: (world: this) => Promise<Value>, withinMs?: number): Promise<Value> {
    return this.simulation.complete(() => this.source.start().then(() => body(this)), withinMs)
  }

  store(host = 'client'): BackupStore {
    return { objects: this.bucket.connect(this.simulation.host(host).doors.clock), prefix: '' }
  }

  /** Returns the options for a backup of the source that takes no lock. */
  backupOptions(host = 'client'): BackupOptions {
    const lock = { confirm: () => Promise.resolve() }
    return { store: this.store(host), client: this.source.options(host), lock }
  }

  wallMs(): number {
    return this.simulation.host('client').doors.clock.wallMs()
  }

  sleep(ms: number): Promise<void> {
    return sleep(this.simulation.host('client').doors.clock, ms)
  }

  async until(what: string, isMet: () => boolean | Promise<boolean>, pauseMs = 300): Promise<void> {
    const deadlineMs = this.simulation.nowMs + WAIT_MS_MAX
    while (!(await isMet())) {
      if (this.simulation.nowMs > deadlineMs) throw new Error(`timed out waiting until ${what}`)
      await this.sleep(pauseMs)
    }
  }

  trace(what: string): void {
    this.#say?.(`${(this.simulation.nowMs / 1000).toFixed(3).padStart(8)} ${what}`)
  }

  loggerOf(host: string): Logger {
    if (this.#say === undefined) return silentLogger
    const logger: Logger = {
      isEnabled: (level) => level !== 'debug' && level !== 'trace',
      log: (level, message, fields) => {
        if (logger.isEnabled(level))
          this.trace(`${host} ${level}: ${message} ${fields ? JSON.stringify(fields) : ''}`)
      },
      child: () => logger,
      atLevel: () => logger,
    }
    return logger
  }
}

/** Writes each record, or value, as a batch of its own. The default partition is 0. */
export async function produce(
  cluster: SimCluster,
  topic: string,
  records: readonly (string | Omit<ProducerRecord, 'topic'>)[],
): Promise<void> {
  await using producer = new Producer(cluster.options())
  for (const record of records) {
    const fields = typeof record === 'string' ? { value: record } : record
    await producer.sendAll([{ topic, partition: 0, ...fields }])
  }
}

/** Returns a partition's committed records as `OFFSET:VALUE`. */
export async function readValues(
  cluster: SimCluster,
  topic: string,
  partition = 0,
): Promise<string[]> {
  const records = (await cluster.read(topic)).filter((record) => record.partition === partition)
  return records.map((record) => `${record.offset}:${textOf(record)}`)
}
