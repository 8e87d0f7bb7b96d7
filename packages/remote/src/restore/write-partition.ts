/**
 * Writes one partition of a restore. The log's end is the only state: the broker appends a batch only at its
 * offset, so no retry and no second process can repeat one.
 *
 * Something else can still take an offset, such as the abort marker of a rejected producer. Later batches in flight
 * may then succeed after the one that failed. So nothing is in flight between two pieces, and after any failure the
 * log is compared with the store, back to where it was last known to be right.
 */
import { crc32 } from 'node:zlib'
import { backoffMs, partitionNameOf, sleep } from '@samsa/base'
import {
  type Admin,
  BatchReader,
  BatchRestorer,
  type BatchToRestore,
  ClientError,
  isRetriable,
  type ProducerOptions,
  type RestoreTarget,
  valueOf,
} from '@samsa/client'
import { BatchView, ErrorCode } from '@samsa/protocol'
import { readPiece } from './convert.ts'
import { RestoreError, START_OVER } from './errors.ts'
import type { PartitionPlan, RestoreSource } from './plan-partition.ts'
import { UploadBacklog } from './upload-backlog.ts'

const IN_FLIGHT_MAX = 500
/** The number of offsets in a batch must fit an int32. */
const GAP_OFFSETS_MAX = 2 ** 31 - 1
const STALL_MS_DEFAULT = 60_000

export interface PartitionWrite {
  readonly from: RestoreSource
  readonly plan: PartitionPlan
  readonly target: RestoreTarget
  readonly admin: Admin
  readonly client: ProducerOptions
  readonly waitsForUploads?: boolean
  /** Reports the offset up to which the partition is written, and whether it is waiting for the brokers' uploads. */
  onProgress(endOffset: number, isWaiting: boolean): void
}

/** `verifiedEnd` is the result of `verifyPartition`, or 0 for a new topic. */
export const writePartition = (write: PartitionWrite, verifiedEnd: number): Promise<void> =>
  retry(write, verifiedEnd, (writer, endOffset) => writer.continueAt(endOffset))

/**
 * Rejects unless all that the partition has is what this plan would have written. An earlier run may have had another
 * plan, such as one without a segment that has been repaired since, or the topic may be no restore at all.
 * Returns the offset up to which it has compared.
 */
export const verifyPartition = (write: PartitionWrite): Promise<number> =>
  retry(write, 0, (writer, endOffset) => writer.verifyAll(endOffset).then(() => endOffset))

async function retry<Result>(
  write: PartitionWrite,
  verifiedEnd: number,
  attempt: (writer: PartitionWriter, endOffset: number) => Promise<Result>,
): Promise<Result> {
  const { admin, client, target } = write
  const { clock, operationMsMax = STALL_MS_DEFAULT } = client
  const writer = new PartitionWriter(write, verifiedEnd)
  let furthest = -1
  let [failures, stalledSinceMs] = [0, 0]
  try {
    for (;;) {
      try {
        if ((await admin.describeTopic(target.topic)).topicId !== target.topicId)
          throw new RestoreError(`Topic ${target.topic} was deleted during the restore.`)
        return await attempt(writer, await admin.endOffset(target))
      } catch (error) {
        if (!isTransient(error)) throw explain(error)
        if (writer.endOffset > furthest) [failures, stalledSinceMs] = [0, clock.monotonicMs()]
        else if (clock.monotonicMs() - stalledSinceMs > operationMsMax) throw error
        furthest = Math.max(furthest, writer.endOffset)
        await sleep(clock, backoffMs(++failures, 100, 2000))
      }
    }
  } finally {
    writer.close()
  }
}

/** The log can end above its high watermark for a moment, after a write whose response was lost. */
const isTransient = (error: unknown): boolean =>
  errorCodeIn(error) === ErrorCode.OFFSET_OUT_OF_RANGE || isRetriable(error)

const errorCodeIn = (error: unknown): number | undefined =>
  error instanceof ClientError ? error.errorCode : undefined

const advice: ReadonlyMap<number | undefined, string> = new Map([
  [ErrorCode.MESSAGE_TOO_LARGE, 'Only brokers of this release of Samsa can restore a topic.'],
  [ErrorCode.RECORD_LIST_TOO_LARGE, 'Run the restore again with a larger --config segment.bytes.'],
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'A restore needs ALL operations on the topic.'],
])

function explain(error: unknown): unknown {
  const text = advice.get(errorCodeIn(error))
  return text === undefined ? error : new RestoreError(`${(error as Error).message} ${text}`)
}

class PartitionWriter {
  /** The end of the acknowledged batches. */
  endOffset = 0
  readonly #write: PartitionWrite
  readonly #restorer: BatchRestorer
  readonly #backlog: UploadBacklog
  #queued: BatchToRestore[] = []
  #queuedEnd = 0
  /** The log is known to be right below this offset. Above it, another run with another plan may have written. */
  #verifiedEnd: number

  constructor(write: PartitionWrite, verifiedEnd: number) {
    this.#write = write
    this.#verifiedEnd = verifiedEnd
    this.#restorer = new BatchRestorer(write.client)
    this.#backlog = new UploadBacklog(write.admin, write.client.clock, write.target)
  }

  async continueAt(endOffset: number): Promise<void> {
    const { admin, from, plan, target } = this.#write
    const onWait = (): void => this.#write.onProgress(this.endOffset, true)
    this.#queued = []
    this.#queuedEnd = this.endOffset = endOffset
    await this.#verify(endOffset)
    this.#verifiedEnd = endOffset
    this.#skipTo(plan.startOffset)
    await this.#flush()
    if (plan.startOffset > 0)
      valueOf((await admin.deleteRecords([{ ...target, beforeOffset: plan.startOffset }]))[0]!)
    for (const piece of plan.pieces.filter((one) => one.endOffset >= endOffset)) {
      for await (const batches of readPiece(from, plan, piece)) {
        for (const batch of batches) {
          if (batch.baseOffset < endOffset) continue
          this.#skipTo(batch.baseOffset)
          this.#queued.push(batch)
          this.#queuedEnd = batch.nextOffset
        }
        await this.#flush()
        await this.#backlog.shrinkTo(2, onWait)
      }
    }
    this.#skipTo(plan.endOffset)
    await this.#flush()
    // Otherwise the backlogs of many partitions would add up.
    await this.#backlog.shrinkTo(1, onWait)
  }

  async verifyAll(endOffset: number): Promise<void> {
    const { admin, plan, target } = this.#write
    const { offset: logStart } = valueOf(
      (await admin.listOffsets([{ ...target, at: 'earliest' }]))[0]!,
    )
    if (logStart > plan.startOffset) throw differs(target, plan.startOffset, logStart)
    if (await this.#verify(endOffset)) return
    // The restore deletes what is below its start, and nothing has shown that these records are its own.
    const to = Math.min(endOffset, plan.startOffset)
    if (logStart < to && (await this.#digestLog(logStart, to)).batches > 0)
      throw differs(target, logStart, to)
  }

  close(): void {
    this.#restorer.close()
  }

  #skipTo(offset: number): void {
    while (this.#queuedEnd < offset) {
      const gapOffsets = Math.min(offset - this.#queuedEnd, GAP_OFFSETS_MAX)
      this.#queued.push({
        baseOffset: this.#queuedEnd,
        gapOffsets,
        logAppendTimeMs: -1,
        bytes: null,
      })
      this.#queuedEnd += gapOffsets
    }
  }

  async #flush(): Promise<void> {
    while (this.#queued.length > 0) {
      const batches = this.#queued.splice(0, IN_FLIGHT_MAX)
      const sizeBytes = batches.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0)
      await this.#restorer.write(this.#write.target, batches)
      if (this.#write.waitsForUploads !== false)
        this.#backlog.add(batches[0]!.baseOffset, sizeBytes)
      this.endOffset = this.#queued[0]?.baseOffset ?? this.#queuedEnd
      this.#verifiedEnd = this.endOffset
    }
    this.#write.onProgress(this.endOffset, false)
  }

  /** Compares what is not verified yet, and at least the last piece with records. Returns whether it found any. */
  async #verify(endOffset: number): Promise<boolean> {
    const { from, plan, target } = this.#write
    let hasRecords = false
    const written = plan.pieces.filter(({ startOffset }) => startOffset < endOffset)
    for (let to = endOffset; to > plan.startOffset;) {
      const piece = written.pop()
      const start = piece?.startOffset ?? plan.startOffset
      const expected = new Digest()
      for await (const batches of piece === undefined ? [] : readPiece(from, plan, piece))
        for (const { baseOffset, bytes } of batches)
          if (baseOffset < to) expected.add(baseOffset, new BatchView(bytes))
      if (!expected.equals(await this.#digestLog(start, to))) throw differs(target, start, to)
      hasRecords ||= expected.batches > 0
      if (hasRecords && start <= this.#verifiedEnd) break
      to = start
    }
    return hasRecords
  }

  async #digestLog(from: number, to: number): Promise<Digest> {
    const { client, target } = this.#write
    const digest = new Digest()
    const reader = new BatchReader({ ...client, isolationLevel: 'read_uncommitted' })
    try {
      await reader.seek([{ ...target, offset: from, lastEpoch: -1 }])
      for (let at = from; at < to;) {
        const fetched = await reader.poll(client.operationMsMax ?? STALL_MS_DEFAULT)
        for (const { batches, nextOffset, stop } of fetched) {
          if (stop?.kind === 'error') throw stop.error
          if (stop !== undefined) throw unreadable(target, `is ${stop.kind}`)
          for (const batch of batches)
            if (batch.baseOffset < to) digest.add(batch.baseOffset, batch)
          at = nextOffset
        }
        if (fetched.length === 0) throw unreadable(target, 'returned no records in time')
      }
      return digest
    } finally {
      reader.close()
    }
  }
}

const differs = (target: RestoreTarget, from: number, to: number): RestoreError =>
  new RestoreError(
    `Offsets ${from} to ${to - 1} of ${partitionNameOf(target)} differ from the store: another client wrote there, or the store has changed since an earlier restore. ${START_OVER}`,
  )

const unreadable = (target: RestoreTarget, reason: string): ClientError =>
  new ClientError('CLIENT_TIMED_OUT', `Partition ${partitionNameOf(target)} ${reason}.`)

/** Covers the offsets and records of batches, but not the header fields that a broker sets. */
class Digest {
  batches = 0
  #crc = 0

  add(baseOffset: number, batch: BatchView): void {
    this.batches++
    const header = `${baseOffset} ${batch.recordsCount} ${batch.baseTimestampWide}`
    this.#crc = crc32(batch.payload, crc32(header, this.#crc))
  }

  equals(other: Digest): boolean {
    return this.batches === other.batches && this.#crc === other.#crc
  }
}
