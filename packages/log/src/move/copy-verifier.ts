import { offset, type Offset } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import { LogCopyError } from '../errors.ts'
import type { Log } from '../partition/log.ts'
import type { LogRead } from '../types.ts'

const READ_BYTES_MAX = 1_048_576

/** Reads the next whole batches of a log that is being moved, or of its future log. */
export function readBatches(log: Log, from: Offset, upTo: Offset): Promise<LogRead> {
  const options = { maxBytes: READ_BYTES_MAX, upTo, minOneBatch: true }
  return new Promise((resolve) => log.read(from, options, resolve))
}

/**
 * Compares the batches that a future log had at startup with its source log. Equal leader epochs are no proof: restoring
 * a backup can reuse an epoch, and files can be damaged while the node is stopped.
 */
export class CopyVerifier {
  readonly #source: Log
  readonly #copy: Log
  #verifiedEnd = offset(0)
  #upTo: Offset
  #hasDiverged = false
  #isRestartPending = false

  constructor(source: Log, copy: Log) {
    this.#source = source
    this.#copy = copy
    this.#upTo = copy.logEndOffset
  }

  get #from(): Offset {
    return offset(Math.max(this.#verifiedEnd, this.#copy.localLogStartOffset))
  }

  get isDone(): boolean {
    return this.#from >= this.#upTo
  }

  /** Whether the logs have different batches, or one of them has a corrupt batch. */
  get hasDiverged(): boolean {
    return this.#hasDiverged
  }

  /**
   * Whether the copy must start over, because the logs start at different offsets. The batches that both have are
   * compared first, because the future log may have their last intact copy.
   */
  get needsRestart(): boolean {
    return this.#isRestartPending && this.isDone
  }

  /** Makes `needsRestart` true once the remaining batches are compared. */
  requestRestart(): void {
    this.#isRestartPending = true
  }

  noteRestart(): void {
    this.#isRestartPending = false
  }

  /** Excludes the offsets that were truncated from the future log, because they are copied again. */
  followTruncation(): void {
    this.#upTo = offset(Math.min(this.#upTo, this.#copy.logEndOffset))
    // Stay done even if the future log is later restarted at a lower offset.
    if (this.isDone) this.#verifiedEnd = this.#upTo
  }

  /** Compares the next batches. Rejects with `LogCopyError` if they cannot be read. */
  async step(): Promise<void> {
    const [source, from] = [this.#source, this.#from]
    if (from < source.localLogStartOffset) {
      // The future log's producer state depends on batches that the source log has deleted.
      this.requestRestart()
      this.#verifiedEnd = source.localLogStartOffset
      return
    }
    const { truncations } = source.core
    const reads = await Promise.all([
      readBatches(source, from, this.#upTo),
      readBatches(this.#copy, from, this.#upTo),
    ])
    try {
      if (source.core.truncations === truncations && !source.core.isTruncating)
        this.#compare(...reads)
    } finally {
      for (const read of reads) read.release()
    }
  }

  #compare(one: LogRead, other: LogRead): void {
    const errorCode = one.errorCode === ErrorCode.NONE ? other.errorCode : one.errorCode
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.CORRUPT_MESSAGE) {
      const why = `comparing the logs failed with error code ${errorCode}`
      throw new LogCopyError(this.#source.name, this.#copy.path, why)
    }
    if (errorCode === ErrorCode.CORRUPT_MESSAGE || !startAlike(one, other)) this.#hasDiverged = true
    else if (one.sizeBytes === 0) this.#verifiedEnd = this.#upTo
    else this.#verifiedEnd = offset(Math.min(one.nextOffset, other.nextOffset))
  }
}

/** Reads of equal logs can differ in length, because a read ends with its segment. */
function startAlike(one: LogRead, other: LogRead): boolean {
  const sizeBytes = Math.min(one.sizeBytes, other.sizeBytes)
  if (sizeBytes === 0) return one.sizeBytes === other.sizeBytes
  return Buffer.concat(one.pieces, sizeBytes).equals(Buffer.concat(other.pieces, sizeBytes))
}
