/**
 * A naive reference model of Fetch, which reads every partition in list order on every request. The broker's
 * optimized fetch sessions must return the same results.
 */

interface NaiveBatch {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly values: readonly string[]
}

class NaiveLog {
  readonly batches: NaiveBatch[] = []
  logStartOffset = 0
  logEndOffset = 0
  isLed = true
  /** Whether any broker leads the partition. */
  hasLeader = true
  leaderEpoch = 0
}

interface NaivePartition {
  readonly topic: string
  readonly index: number
  fetchOffset: number
  maxBytes: number
  currentLeaderEpoch: number
  sentHighWatermark: number
  sentLogStart: number
}

/** One partition of a fetch request. */
export interface NaiveRequest {
  readonly topic: string
  readonly index: number
  readonly fetchOffset: number
  readonly maxBytes: number
  readonly currentLeaderEpoch: number
}

/** One partition's fetch result: `topic-partition`, error code, high watermark, log start offset, record values. */
export type NaiveResult = readonly [string, number, number, number, readonly string[]]

interface PartitionRead {
  readonly partition: NaivePartition
  readonly isErroneous: boolean
  readonly errorCode: number
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly values: readonly string[]
  readonly sizeBytes: number
}

export class NaiveBroker {
  readonly #logs: Map<string, NaiveLog> = new Map()
  #session: NaivePartition[] | undefined

  create(topic: string, partitions: number): void {
    for (let index = 0; index < partitions; index++) {
      this.#logs.set(`${topic}-${index}`, new NaiveLog())
    }
  }

  delete(topic: string): void {
    for (const name of this.#logs.keys()) if (name.startsWith(`${topic}-`)) this.#logs.delete(name)
  }

  has(topic: string): boolean {
    return this.#logs.has(`${topic}-0`)
  }

  log(topic: string, index: number): NaiveLog | undefined {
    return this.#logs.get(`${topic}-${index}`)
  }

  append(topic: string, index: number, values: readonly string[], sizeBytes: number): void {
    const log = this.log(topic, index)
    if (log === undefined || !log.isLed) return
    log.batches.push({ baseOffset: log.logEndOffset, sizeBytes, values })
    log.logEndOffset += values.length
  }

  get hasSession(): boolean {
    return this.#session !== undefined
  }

  /** Models a full fetch, which starts a new fetch session. */
  full(asks: readonly NaiveRequest[], maxBytes: number): NaiveResult[] {
    const partitions: NaivePartition[] = []
    for (const ask of asks) update(partitions, ask)
    const reads = this.#readAll(partitions, maxBytes)
    this.#session = reads.map(({ partition }) => partition)
    for (const partitionRead of reads) markSent(partitionRead)
    return reads.map(toResult)
  }

  /** Runs an incremental fetch. Returns undefined if the session ended because it has no partitions left. */
  incremental(
    asks: readonly NaiveRequest[],
    forgotten: readonly (readonly [topic: string, index: number])[],
    maxBytes: number,
  ): NaiveResult[] | undefined {
    const session = this.#session!
    for (const ask of asks) update(session, ask)
    this.#session = session.filter(
      ({ topic, index }) => !forgotten.some(([name, at]) => name === topic && at === index),
    )
    if (this.#session.length === 0) {
      this.#session = undefined
      return undefined
    }
    const reads = this.#readAll(this.#session, maxBytes).filter(hasNews)
    for (const partitionRead of reads) {
      if (partitionRead.values.length > 0) {
        this.#session = this.#session.filter((partition) => partition !== partitionRead.partition)
        this.#session.push(partitionRead.partition)
      }
      markSent(partitionRead)
    }
    return reads.map(toResult)
  }

  #readAll(partitions: readonly NaivePartition[], maxBytes: number): PartitionRead[] {
    let bytesLeft = maxBytes
    let hasData = false
    const reads = partitions.map((partition) => {
      const partitionRead = this.#look(partition, Math.min(partition.maxBytes, bytesLeft), !hasData)
      if (partitionRead.sizeBytes > 0) hasData = true
      bytesLeft = Math.max(0, bytesLeft - partitionRead.sizeBytes)
      return partitionRead
    })
    return [
      ...reads.filter(({ isErroneous }) => !isErroneous),
      ...reads.filter(({ isErroneous }) => isErroneous),
    ]
  }

  #look(partition: NaivePartition, maxBytes: number, needsOne: boolean): PartitionRead {
    const { topic, index, fetchOffset, currentLeaderEpoch } = partition
    const log = this.log(topic, index)
    if (log === undefined) return failed(partition, 3, true)
    if (currentLeaderEpoch >= 0 && currentLeaderEpoch !== log.leaderEpoch) {
      return failed(partition, currentLeaderEpoch < log.leaderEpoch ? 74 : 75, false)
    }
    if (!log.hasLeader) return failed(partition, 6, false)
    if (fetchOffset < log.logStartOffset || fetchOffset > log.logEndOffset) {
      return failed(partition, 1, false)
    }
    const values: string[] = []
    let sizeBytes = 0
    for (const batch of log.batches) {
      if (batch.baseOffset + batch.values.length <= fetchOffset) continue
      const isFirst = sizeBytes === 0
      if (sizeBytes + batch.sizeBytes > maxBytes && !(isFirst && needsOne)) break
      values.push(...batch.values)
      sizeBytes += batch.sizeBytes
    }
    const { logEndOffset: highWatermark, logStartOffset } = log
    const found = { highWatermark, logStartOffset, values, sizeBytes }
    return { partition, isErroneous: false, errorCode: 0, ...found }
  }
}

function update(partitions: NaivePartition[], ask: NaiveRequest): void {
  const { topic, index, ...asked } = ask
  const known = partitions.find((one) => one.topic === topic && one.index === index)
  if (known !== undefined) Object.assign(known, asked)
  else partitions.push({ topic, index, ...asked, sentHighWatermark: -1, sentLogStart: -1 })
}

function failed(partition: NaivePartition, errorCode: number, isErroneous: boolean): PartitionRead {
  const nothing = { highWatermark: -1, logStartOffset: -1, values: [], sizeBytes: 0 }
  return { partition, isErroneous, errorCode, ...nothing }
}

function hasNews({
  partition,
  errorCode,
  highWatermark,
  logStartOffset,
  sizeBytes,
}: PartitionRead): boolean {
  const { sentHighWatermark, sentLogStart } = partition
  const isNew = sentHighWatermark !== highWatermark || sentLogStart !== logStartOffset
  return errorCode !== 0 || sizeBytes > 0 || isNew
}

function markSent({ partition, errorCode, highWatermark, logStartOffset }: PartitionRead): void {
  partition.sentHighWatermark = errorCode === 0 ? highWatermark : -1
  partition.sentLogStart = logStartOffset
}

const toResult = ({
  partition,
  errorCode,
  highWatermark,
  logStartOffset,
  values,
}: PartitionRead): NaiveResult => [
  `${partition.topic}-${partition.index}`,
  errorCode,
  highWatermark,
  logStartOffset,
  values,
]
