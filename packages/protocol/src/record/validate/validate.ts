import { assert, type Compute, type ComputeTask } from '@samsa/base'
import { CODEC_LZ4, CODEC_NONE } from '../../compression/codec.ts'
import { DecompressedTooLargeError } from '../../compression/errors.ts'
import { BatchChecks, PRODUCED_ENTRY_LENGTH, RecordTotals } from '../batch-checks.ts'
import type { BatchBuffer, BatchSummary } from '../batch-header.ts'
import { BatchView } from '../batch.ts'
import type { BatchTools } from '../builder.ts'
import { LOG_APPEND_TIME, NO_TIMESTAMP } from '../layout.ts'
import { patchMaxTimestamp, patchVerifiedMaxTimestamp } from '../patch.ts'
import { RecordWalk } from '../walker.ts'
import { BatchChecker, type BatchRanges } from './batch-checker.ts'
import { checkHeader, checkSegment, checkSize, meetsHeaderRules } from './header.ts'
import type { ValidationOutcome } from './outcome.ts'
import type { AppendRules } from './rules.ts'
import { checkHeaderInSteps, walkInSteps } from './steps.ts'
import { meetsRecordRules } from './timestamps.ts'
import {
  type ValidationLimits,
  validateRecords,
  type RecordsValidationResult,
  rejectOversizedOutput,
  targetCodecOf,
} from './validate-records.ts'

/**
 * Compressed batches up to this size (about 0.2 ms of work) are validated on the event loop, because the round trip
 * to a worker thread costs extra CPU (docs/adr/0005-compute-threads.md).
 */
export const INLINE_COMPRESSED_BYTES_MAX = 65_536
/**
 * A lower size limit for validating compressed batches on the event loop. It applies while the event loop is so
 * busy that work is offloaded to worker threads (docs/adr/0005-compute-threads.md).
 */
export const INLINE_RELIEVED_BYTES_MAX = 8_192
/**
 * Size limit for validating a batch on the event loop if it must be recompressed, which costs about ten times as
 * much.
 */
const INLINE_REBUILT_BYTES_MAX = 8_192
/** A batch that decompresses to more than this is always validated in a worker thread. */
export const INLINE_OUTPUT_BYTES_MAX = 262_144

/**
 * Limits for validating uncompressed batches on the event loop. Checking 4,096 records one by one takes about a
 * millisecond.
 */
const PLAIN: ValidationLimits = { outputBytesMax: 0, oneByOneMax: 4_096, isWalked: false }
const PLAIN_AND_WALKED: ValidationLimits = { ...PLAIN, isWalked: true }

const NO_RELIEF: Pick<Compute, 'shouldOffload'> = { shouldOffload: () => false }

/**
 * A batch that is too expensive to validate on the event loop. The caller runs `validationTask` on a worker thread
 * and passes the result to `BatchValidator.finish`.
 */
export interface DeferredValidation {
  readonly kind: 'deferred'
  readonly input: ValidationInput
}

/** Input of the validation task. Plain data, so that it can be sent to a worker thread. */
export interface ValidationInput {
  /** The batch's bytes, not copied. A worker thread reads them in place if they are in shared memory. */
  readonly batch: Uint8Array
  readonly rules: AppendRules
  readonly nowMs: number
}

/**
 * Validates the batches of Produce requests in the same order as Apache Kafka 4.4: `ProduceRequest` (shape),
 * `UnifiedLog` (header and CRC), `LogValidator` (records). Use one per thread; it reuses its state across batches.
 *
 * ```ts
 * let outcome = validator.begin(bytes, rules, clock.nowMs())
 * if (outcome.kind === 'deferred') {
 *   const result = await compute.run(task, outcome.input) // reserve the append queue slot first
 *   outcome = validator.finish(bytes, outcome.input, result)
 * }
 * ```
 *
 * `bytes` is the records field of one partition in the request. It may be patched in place, so the caller must own
 * it until the append is done.
 */
export class BatchValidator {
  readonly #tools: BatchTools
  readonly #compute: Pick<Compute, 'shouldOffload'>
  readonly #view = new BatchView(new Uint8Array(0))
  readonly #walk = new RecordWalk()
  readonly #totals = new RecordTotals()
  readonly #checker: BatchChecker
  #checks = new Float64Array(0)

  constructor(tools: BatchTools, compute: Pick<Compute, 'shouldOffload'> = NO_RELIEF) {
    this.#tools = tools
    this.#compute = compute
    this.#checker = new BatchChecker(tools)
  }

  /** Validates a batch synchronously, however long it takes. */
  validate(bytes: Uint8Array, rules: AppendRules, nowMs: number): ValidationOutcome {
    const view = this.#view
    const rejection = checkHeader(bytes, rules, this.#tools.checksum, view)
    if (rejection !== undefined) return rejection
    return this.#applyResult(
      bytes,
      rules,
      nowMs,
      validateWithoutLimits(view, rules, nowMs, this.#tools, this.#walk),
    )
  }

  /**
   * Validates a batch, unless checking its records is expensive. In that case it returns a `DeferredValidation` to
   * run on a worker thread.
   */
  begin(
    bytes: Uint8Array,
    rules: AppendRules,
    nowMs: number,
  ): ValidationOutcome | DeferredValidation {
    const rejection = checkHeader(bytes, rules, this.#tools.checksum, this.#view)
    if (rejection !== undefined) return rejection
    return this.#finishOrDefer(bytes, rules, nowMs, this.#validateInline(rules, nowMs))
  }

  /**
   * Like `begin`, but validates a large batch in steps of about 0.1 ms, so that other batches can be validated in
   * between.
   */
  *beginInSteps(
    bytes: Uint8Array,
    rules: AppendRules,
    nowMs: number,
  ): Generator<void, ValidationOutcome | DeferredValidation, void> {
    const tools = this.#tools
    const view = new BatchView(bytes)
    const rejection = yield* checkHeaderInSteps(bytes, rules, tools.checksum, view)
    if (rejection !== undefined) return rejection
    const isPlain = view.codec === CODEC_NONE && targetCodecOf(view, rules) === CODEC_NONE
    const walk = new RecordWalk()
    const isWalked = isPlain && (yield* walkInSteps(view, walk))
    this.#view.reset(bytes, 0)
    const result = isWalked
      ? validateRecords(view, rules, nowMs, tools, walk, PLAIN_AND_WALKED)
      : this.#validateInline(rules, nowMs)
    return this.#finishOrDefer(bytes, rules, nowMs, result)
  }

  /** Checks a request's batches as a network thread does, if they are cheap. The result is valid until the next call. */
  check(buffer: BatchBuffer, ranges: BatchRanges): BatchChecks {
    const length = ranges.starts.length * PRODUCED_ENTRY_LENGTH
    if (this.#checks.length < length) this.#checks = new Float64Array(2 * length)
    const checks = this.#checks
    return new BatchChecks(buffer.bytes, checks, this.#checker.check(buffer, ranges, checks))
  }

  /**
   * Applies the topic's rules to a checked batch, without reading it, and returns its summary. Returns undefined, and
   * leaves the batch unchanged, if it was not checked, must be recompressed or may break a rule. `begin` must then decide.
   */
  acceptChecked(
    buffer: BatchBuffer,
    start: number,
    end: number,
    checks: BatchChecks,
    rules: AppendRules,
    nowMs: number,
  ): BatchSummary | undefined {
    const entry = checks.findProduced(buffer.bytes, start, end)
    if (entry < 0) return undefined
    const batch = checks.readSummary(entry)
    const totals = checks.readTotals(entry, this.#totals)
    const { nullKeys, smallestTimestamp, largestTimestamp } = totals
    const isAccepted =
      batch.codec === targetCodecOf(batch, rules) &&
      meetsHeaderRules(batch, rules) &&
      isWithinOutputLimits(totals.decompressedBytes, rules) &&
      meetsRecordRules(nullKeys, smallestTimestamp, largestTimestamp, rules, nowMs)
    if (!isAccepted) return undefined
    const isStamped = rules.timestampType === LOG_APPEND_TIME
    const maxTimestamp = isStamped ? nowMs : Math.max(largestTimestamp, NO_TIMESTAMP)
    if (!isStamped && maxTimestamp === batch.maxTimestamp) return batch
    const bytes = buffer.subarray(start, end)
    patchVerifiedMaxTimestamp(bytes, maxTimestamp, rules.timestampType, this.#tools.checksum)
    return batch.read(buffer, start)
  }

  /** Finishes validating a batch, given the result of checking its records on a worker thread. */
  finish(
    bytes: Uint8Array,
    input: ValidationInput,
    result: RecordsValidationResult,
  ): ValidationOutcome {
    return this.#applyResult(bytes, input.rules, input.nowMs, result)
  }

  #finishOrDefer(
    bytes: Uint8Array,
    rules: AppendRules,
    nowMs: number,
    result: RecordsValidationResult | undefined,
  ): ValidationOutcome | DeferredValidation {
    return result === undefined
      ? { kind: 'deferred', input: { batch: trimToBatch(this.#view), rules, nowMs } }
      : this.#applyResult(bytes, rules, nowMs, result)
  }

  #validateInline(rules: AppendRules, nowMs: number): RecordsValidationResult | undefined {
    const view = this.#view
    const tools = this.#tools
    const target = targetCodecOf(view, rules)
    if (view.codec === CODEC_NONE && target === CODEC_NONE) {
      return validateRecords(view, rules, nowMs, tools, this.#walk, PLAIN)
    }
    const inlineBytesMax =
      target === view.codec ? INLINE_COMPRESSED_BYTES_MAX : INLINE_REBUILT_BYTES_MAX
    if (view.sizeBytes > inlineBytesMax) return undefined
    if (view.sizeBytes > INLINE_RELIEVED_BYTES_MAX && this.#prefersWorker(view.codec))
      return undefined
    const { decompressedBytesMax } = rules
    const outputBytesMax = Math.min(INLINE_OUTPUT_BYTES_MAX, decompressedBytesMax)
    try {
      return validateRecords(view, rules, nowMs, tools, this.#walk, { ...PLAIN, outputBytesMax })
    } catch (error) {
      if (!(error instanceof DecompressedTooLargeError)) throw error
      return outputBytesMax < decompressedBytesMax ? undefined : rejectOversizedOutput(rules, error)
    }
  }

  /**
   * lz4 batches are validated on the event loop, because decompressing one costs hardly more than handing it to a
   * worker thread.
   */
  #prefersWorker(codec: number): boolean {
    return codec !== CODEC_LZ4 && this.#compute.shouldOffload()
  }

  #applyResult(
    bytes: Uint8Array,
    rules: AppendRules,
    nowMs: number,
    result: RecordsValidationResult,
  ): ValidationOutcome {
    if (result.kind === 'rejected') return result
    const view = this.#view.reset(bytes, 0)
    const isRebuilt = result.kind === 'rebuilt'
    if (isRebuilt) {
      view.reset(result.bytes, 0)
      const rejection = checkSize(rules, view.sizeBytes)
      if (rejection !== undefined) return rejection
    } else {
      const { checksum } = this.#tools
      patchMaxTimestamp(bytes, 0, result.maxTimestamp, rules.timestampType, checksum)
    }
    return (
      checkSegment(rules, view.sizeBytes) ?? {
        kind: 'accepted',
        bytes: trimToBatch(view),
        isRebuilt,
        recordsCount: view.recordsCount,
        lastOffsetDelta: view.lastOffsetDelta,
        maxTimestamp: Number(result.maxTimestamp),
        offsetDeltaOfMaxTimestamp: result.indexOfMaxTimestamp,
        logAppendTimeMs: rules.timestampType === LOG_APPEND_TIME ? nowMs : -1,
      }
    )
  }
}

function isWithinOutputLimits(decompressedBytes: number, rules: AppendRules): boolean {
  // The size of the largest record is not known here, but it is below that of all records together.
  return (
    decompressedBytes <= rules.decompressedBytesMax &&
    decompressedBytes <= rules.decompressedRecordBytesMax
  )
}

/** Returns the batch without a partial batch that may follow it. Usually none does, which saves creating a view. */
function trimToBatch(view: BatchView): Uint8Array {
  return view.sizeBytes === view.bytes.length ? view.bytes : view.batchBytes
}

/** Validates one batch with a temporary `BatchValidator`. */
export function validateForAppend(
  bytes: Uint8Array,
  rules: AppendRules,
  nowMs: number,
  tools: BatchTools,
): ValidationOutcome {
  return new BatchValidator(tools).validate(bytes, rules, nowMs)
}

/**
 * Creates the worker thread task that validates a batch's records. The checksum and compression instances passed in
 * must be that thread's own.
 */
export function createValidationTask(
  tools: BatchTools,
): ComputeTask<ValidationInput, RecordsValidationResult> {
  const view = new BatchView(new Uint8Array(0))
  const walk = new RecordWalk()
  return {
    name: 'protocol/validate-records',
    run: ({ batch, rules, nowMs }) =>
      validateWithoutLimits(view.reset(batch, 0), rules, nowMs, tools, walk),
  }
}

function validateWithoutLimits(
  view: BatchView,
  rules: AppendRules,
  nowMs: number,
  tools: BatchTools,
  walk: RecordWalk,
): RecordsValidationResult {
  try {
    const outputBytesMax = rules.decompressedBytesMax
    const limits = { outputBytesMax, oneByOneMax: Infinity, isWalked: false }
    const result = validateRecords(view, rules, nowMs, tools, walk, limits)
    assert(
      result !== undefined,
      'batch validation must return a result when the number of records is not limited',
    )
    return result
  } catch (error) {
    if (!(error instanceof DecompressedTooLargeError)) throw error
    return rejectOversizedOutput(rules, error)
  }
}
