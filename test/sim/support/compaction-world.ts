import {
  createMemoryPool,
  createMetrics,
  leaderEpoch,
  offset,
  silentLogger,
  uuid,
} from '@samsa/base'
import {
  defaultCleanerConfig,
  defaultLogConfig,
  openLogManager,
  writeMetaProperties,
} from '@samsa/log'
import type { LogManager, LogRead, PartitionLog } from '@samsa/log'
import { BatchView, buildBatch, createChecksum, createCompression, records } from '@samsa/protocol'
import { type CrashMode, Prng, type SimHost, Simulation } from '@samsa/testkit'

const DIRECTORY = '/data'
/** How long the test waits for deleted files to be removed. Longer than the log's deletion delay. */
const REMOVAL_MS = 200
const CLUSTER_ID = '29QOjU-O7zyIhi_lXehRmg'
const TOPIC_ID = uuid('EjRWeJCrze9-3LoJh2VDIQ')
const PRODUCERS = 2
const KEYS = 7
const tools = { checksum: createChecksum(), compression: createCompression() }

const config = {
  ...defaultLogConfig,
  segmentBytes: 600,
  indexIntervalBytes: 100,
  isDeleted: false,
  isCompacted: true,
  minCleanableDirtyRatio: 0,
  fileDeleteDelayMs: 50,
}

interface Written {
  readonly key: string
  readonly value: string
  readonly producerId: number
  readonly sequence: number
}

/** The contents of the log: the latest offset of each key and the last sequence of each producer. */
interface Found {
  readonly offsets: Set<number>
  readonly newest: Map<string, number>
  readonly sequences: Map<number, number>
}

/**
 * A compacted log on a simulated disk, which a few producers write to and which is compacted repeatedly. After a
 * crash, `verify` checks the log against what was written.
 */
export class CompactionWorld {
  readonly simulation: Simulation
  readonly host: SimHost
  readonly #random: Prng
  readonly #steps: number
  readonly #written: Map<number, Written>
  readonly #sequences: number[]
  /** Records below this offset were flushed and must survive a crash. */
  #durableEnd: number
  /** Number of completed compaction passes. */
  cleanings: number
  isFinished: boolean

  constructor(seed: number, steps: number) {
    this.simulation = new Simulation({ seed })
    this.host = this.simulation.host('node')
    this.host.volume.makeDirectories(DIRECTORY)
    this.#random = this.simulation.random('script')
    this.#steps = steps
    this.#written = new Map()
    this.#sequences = Array.from({ length: PRODUCERS }, () => 0)
    this.#durableEnd = 0
    this.cleanings = 0
    this.isFinished = false
  }

  /** Formats the log directory. Call it before simulating any crash. */
  async prepare(): Promise<void> {
    const directoryId = uuid('7WJ-YhEzT66Lqf3izY_5PQ')
    const meta = { clusterId: CLUSTER_ID, nodeId: 1, directoryId }
    await this.simulation.complete(() => writeMetaProperties(this.host.doors.disk, DIRECTORY, meta))
  }

  /** Runs the test's log operations for at most `eventsMax` simulation events. Returns the number of events run. */
  async runScript(eventsMax: number): Promise<number> {
    const work = this.#script()
    work.catch((error: unknown) => this.simulation.fail(error))
    const end = await this.simulation.run({ until: () => this.isFinished, eventsMax })
    return end.events
  }

  async #script(): Promise<void> {
    const manager = await this.#start()
    const log = await manager.getOrCreate('t', TOPIC_ID, 0, config)
    for (let step = 0; step < this.#steps; step += 1) {
      if (step % 8 === 7) await this.#clean(manager)
      else await this.#append(log)
      if (step % 5 === 4) this.#durableEnd = await log.flush('flush')
    }
    await manager.close()
    this.#durableEnd = log.logEndOffset
    this.isFinished = true
  }

  async #clean(manager: LogManager): Promise<void> {
    await manager.runCleaner()
    this.cleanings += 1
  }

  async #start(): Promise<LogManager> {
    const manager = await openLogManager({
      doors: this.host.doors,
      memory: createMemoryPool({ poison: true }),
      ...tools,
      logger: silentLogger,
      metrics: createMetrics(),
      directories: [DIRECTORY],
      clusterId: CLUSTER_ID,
      nodeId: 1,
      cleaner: () => ({ ...defaultCleanerConfig, isEnabled: false }),
    })
    await manager.load(() => config)
    manager.start({ brokerEpoch: () => 5, highWatermark: (log) => log.logEndOffset })
    return manager
  }

  async #append(log: PartitionLog): Promise<void> {
    const producerId = this.#random.integer(PRODUCERS)
    const baseSequence = this.#sequences[producerId]!
    const baseOffset = log.logEndOffset
    const batch = Array.from({ length: 1 + this.#random.integer(3) }, (_, index) => {
      const key = `k${this.#random.integer(KEYS)}`
      const value = `${baseOffset + index}`.repeat(1 + this.#random.integer(20))
      const sequence = baseSequence + index
      this.#written.set(baseOffset + index, { key, value, producerId, sequence })
      const timestamp = this.simulation.settings.startWallMs
      return { key: Buffer.from(key), value: Buffer.from(value), timestamp }
    })
    this.#sequences[producerId] = baseSequence + batch.length
    const bytes = buildBatch(tools, { producerId, producerEpoch: 0, baseSequence }, batch)
    const entry = { origin: 'client', leaderEpoch: leaderEpoch(3), bytes } as const
    await new Promise<void>((resolve, reject) => {
      log.append(entry, ({ errorCode }) =>
        errorCode === 0 ? resolve() : reject(new Error(`append returned error code ${errorCode}`)),
      )
    })
  }

  crash(mode: CrashMode | 'process'): void {
    this.host.kill(mode)
    this.host.restart()
  }

  /** Opens the log after a crash and checks its contents. Then compacts it once more and checks it again. */
  async verify(): Promise<void> {
    await this.simulation.complete(async () => {
      const manager = await this.#start()
      const log = await manager.getOrCreate('t', TOPIC_ID, 0, config)
      await this.#check(log)
      await manager.runCleaner()
      await this.#check(log)
      await this.#checkFiles(log)
      this.#durableEnd = Math.max(this.#durableEnd, await log.flush('flush'))
      await manager.close()
    })
  }

  /**
   * Checks the recovered log: each key has its latest flushed record or a newer one, and each producer's state
   * matches its last batch. Unflushed records may be missing.
   */
  async #check(log: PartitionLog): Promise<void> {
    const end = log.logEndOffset
    if (end < this.#durableEnd)
      throw this.#violation(`the log ends at ${end}, but was flushed up to ${this.#durableEnd}`)
    const found = await this.#readLog(log)
    for (const [at, { key, producerId, sequence }] of this.#written) {
      if (at >= this.#durableEnd) continue
      if ((found.newest.get(key) ?? -1) < at)
        throw this.#violation(`key ${key} at offset ${at} is lost`)
      const last = found.sequences.get(producerId) ?? -1
      if (last < sequence)
        throw this.#violation(`the last sequence of producer ${producerId} went back to ${last}`)
    }
    const known = log.activeProducers()
    for (const { producerId, lastSequence } of known) {
      const last = found.sequences.get(producerId)
      if (last === lastSequence) continue
      throw this.#violation(
        `producer ${producerId} has last sequence ${lastSequence}, but its last batch has ${last}`,
      )
    }
    if (known.length !== found.sequences.size)
      throw this.#violation('a producer is missing from the producer state')
    // Stop expecting unflushed records that are gone, either lost in the crash or compacted away.
    for (const at of this.#written.keys()) {
      if (at >= this.#durableEnd && !found.offsets.has(at)) this.#written.delete(at)
    }
  }

  /** Reads the log, and checks that every record appears once, in order and unchanged. */
  async #readLog(log: PartitionLog): Promise<Found> {
    const found: Found = { offsets: new Set(), newest: new Map(), sequences: new Map() }
    let last = -1
    for (let at = 0; at < log.logEndOffset;) {
      const options = { maxBytes: 1, upTo: log.logEndOffset, minOneBatch: true }
      const got = await new Promise<LogRead>((resolve) => log.read(offset(at), options, resolve))
      const bytes = Buffer.concat(got.pieces)
      got.release()
      if (got.errorCode !== 0)
        throw this.#violation(`a read at ${at} returned error code ${got.errorCode}`)
      if (bytes.length === 0) break
      const batch = new BatchView(bytes)
      if (batch.baseOffset <= last)
        throw this.#violation(`offset ${batch.baseOffset} appears twice`)
      for (const record of records(batch, tools.compression)) {
        const written = this.#written.get(record.offset)
        const value = Buffer.from(record.value!).toString()
        if (written?.value !== value)
          throw this.#violation(`offset ${record.offset} has unexpected value ${value}`)
        found.offsets.add(record.offset)
        found.newest.set(written.key, record.offset)
      }
      found.sequences.set(batch.producerId, batch.lastSequence)
      last = batch.lastOffset
      at = batch.nextOffset
    }
    return found
  }

  /** Checks that temporary files from a compaction or a crash are eventually removed. */
  async #checkFiles(log: PartitionLog): Promise<void> {
    const { clock, disk } = this.host.doors
    await new Promise<void>((resolve) => clock.setTimer(REMOVAL_MS, resolve))
    const left = (await disk.list(log.path)).filter((name) => /cleaned|swap|deleted/.test(name))
    if (left.length > 0) throw this.#violation(`${left.join(', ')} were not removed`)
  }

  #violation(what: string): Error {
    return this.simulation.error(`guarantee violated: ${what}`)
  }
}
