import { leaderEpoch } from '@samsa/base'
import { BatchView, ErrorCode } from '@samsa/protocol'
import { LogCopyError } from '../errors.ts'
import { CLOSED } from '../files/file-table.ts'
import type { Log } from '../partition/log.ts'
import type { AppendOutcome, LogRead } from '../types.ts'
import { commonEnd } from './common-end.ts'

/** Read at once; written in pieces that a small segment holds too. */
const READ_BYTES_MAX = 1_048_576
const PIECE_BYTES_MAX = 65_536
/** From the end of one batch to that of the next: more does not fit the offsets of a segment. */
const DISTANCE_MAX = 0x7fffffff

/** Brings one log's batches into another, from where that one ends, byte for byte. */
export class LogCopier {
  readonly #source: Log
  readonly #copy: Log
  /** Of the log, when it was last compared with the copy. */
  #truncations: number
  /** The log end offset up to which the copy has all there is. */
  #completeEnd: number

  constructor(source: Log, copy: Log) {
    this.#source = source
    this.#copy = copy
    this.#truncations = -1
    this.#completeEnd = -1
  }

  /** Whether there is no batch that the copy does not have. */
  get isComplete(): boolean {
    const { core, logEndOffset } = this.#source
    return this.#completeEnd === logEndOffset && this.#truncations === core.truncations
  }

  /**
   * Copies the next piece; its bytes. Rejects with `LogCopyError`, `LogOfflineError` or `DiskError`; what
   * was copied until then is sound.
   */
  async step(): Promise<number> {
    const source = this.#source
    const isBehindStart = this.#copy.logEndOffset < source.logStartOffset
    if (isBehindStart || source.core.truncations !== this.#truncations) await this.#align()
    const { logEndOffset } = source
    const read = await this.#read()
    try {
      // The log was cut meanwhile: what it has there now may not continue the copy.
      if (source.core.truncations !== this.#truncations) return 0
      if (read.errorCode !== ErrorCode.NONE)
        throw this.#failed(`a read gave error ${read.errorCode}`)
      await this.#append(read.pieces)
    } finally {
      read.release()
    }
    const isAtEnd = this.#copy.logEndOffset >= logEndOffset
    const isAtHole = read.sizeBytes === 0 && this.#isBehindAll
    this.#completeEnd = isAtEnd || isAtHole ? logEndOffset : -1
    return read.sizeBytes
  }

  /** Compaction may have taken the last batches: then the copy ends before the log does. */
  get #isBehindAll(): boolean {
    const { segments } = this.#source.core
    const later = segments.all.slice(segments.floorIndex(this.#copy.logEndOffset) + 1)
    return later.every(({ sizeBytes }) => sizeBytes === 0)
  }

  /** Whether the next step needs no look-up, which would wait for work that is waiting for it. */
  get canGoOn(): boolean {
    const { core, logEndOffset } = this.#source
    const from = this.#copy.logEndOffset
    if (from === logEndOffset || core.tailChunks.indexOf(from) >= 0) return true
    const hint = core.hints.find(from)
    return hint !== undefined && hint.segment.log.descriptor !== CLOSED
  }

  /** The start offset moves with every deletion of records. */
  async followStart(): Promise<void> {
    const { logStartOffset } = this.#source
    if (this.#copy.logStartOffset < logStartOffset) {
      await this.#copy.deleteRecordsBefore(logStartOffset)
    }
  }

  /** Cuts from the copy what the log does not have (any more), and begins where that does. */
  async #align(): Promise<void> {
    const [source, copy] = [this.#source, this.#copy]
    // A follower may have dropped its compacted log because of deleted values, which the copy still has.
    const mayBeStale = source.config.isCompacted && this.#truncations >= 0
    this.#truncations = source.core.truncations
    if (copy.sizeBytes === 0 && copy.logEndOffset === source.logStartOffset) return
    const end = commonEnd(source, copy)
    // A power cut can undo a deletion of records that the copy has followed.
    const lacksFirst = copy.logStartOffset > source.logStartOffset
    if (mayBeStale || lacksFirst || end < source.logStartOffset) {
      await copy.truncateFullyAndStartAt(source.logStartOffset)
    } else if (end < copy.logEndOffset) await copy.truncateTo(end)
  }

  #read(): Promise<LogRead> {
    const options = { maxBytes: READ_BYTES_MAX, upTo: this.#source.logEndOffset, minOneBatch: true }
    return new Promise((resolve) => {
      this.#source.read(this.#copy.logEndOffset, options, resolve)
    })
  }

  async #append(pieces: readonly Uint8Array[]): Promise<void> {
    await this.#beginAtBatch(pieces[0])
    this.#ensureFit(pieces)
    // One after the other: a log takes batches behind a gap, so one that is refused would be left out for good.
    for (const bytes of pieces.flatMap((piece) => [...runsOf(piece)])) {
      const { errorCode } = await this.#appendRun(bytes)
      if (errorCode !== ErrorCode.NONE) throw this.#failed(`a write gave error ${errorCode}`)
    }
  }

  /** The log may start within a batch, which is copied whole all the same. */
  async #beginAtBatch(piece: Uint8Array | undefined): Promise<void> {
    const copy = this.#copy
    if (piece === undefined || copy.sizeBytes > 0) return
    const { baseOffset } = new BatchView(piece)
    if (baseOffset < copy.logEndOffset) await copy.truncateFullyAndStartAt(baseOffset)
  }

  /** Damage is not copied; and a hole that compaction left may be too large for a segment to span. */
  #ensureFit(pieces: readonly Uint8Array[]): void {
    const { checksum } = this.#source.core.environment
    let endOffset: number = this.#copy.logEndOffset
    for (const piece of pieces) {
      const batch = new BatchView(piece)
      for (let at = 0; at < piece.length; at += batch.sizeBytes) {
        const { baseOffset, nextOffset } = batch.reset(piece, at)
        if (!batch.isValid(checksum)) throw this.#failed(`the batch at ${baseOffset} is corrupt`)
        if (nextOffset - endOffset > DISTANCE_MAX) {
          throw this.#failed(`no segment spans offsets ${endOffset} to ${nextOffset}`)
        }
        endOffset = nextOffset
      }
    }
  }

  #appendRun(bytes: Uint8Array): Promise<AppendOutcome> {
    const entry = { origin: 'replication', leaderEpoch: leaderEpoch(-1), bytes } as const
    return new Promise((resolve) => this.#copy.append(entry, resolve))
  }

  #failed(why: string): LogCopyError {
    return new LogCopyError(this.#source.name, this.#copy.path, why)
  }
}

/** Whole batches, some at a time. */
function* runsOf(bytes: Uint8Array): Generator<Uint8Array> {
  const batch = new BatchView(bytes)
  let start = 0
  let end = 0
  while (end < bytes.length) {
    const { sizeBytes } = batch.reset(bytes, end)
    if (end > start && end - start + sizeBytes > PIECE_BYTES_MAX) {
      yield bytes.subarray(start, end)
      start = end
    }
    end += sizeBytes
  }
  if (end > start) yield bytes.subarray(start, end)
}
