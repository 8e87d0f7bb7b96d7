import { offset, type Offset } from '@samsa/base'
import type { AbortedTransaction, PartitionLog } from '@samsa/log'
import type { SegmentSpan } from '../metadata/types.ts'
import { findAborted } from './aborted.ts'
import { BatchScanner, type Window } from './batch-scanner.ts'
import type { ReadContext } from './context.ts'
import { SegmentFile } from './segment-file.ts'

export interface ReadPlan {
  readonly log: PartitionLog
  readonly span: SegmentSpan
  readonly from: Offset
  readonly upTo: Offset
  readonly maxBytes: number
  readonly isCommitted: boolean
  /** Where the batch with the first offset begins, if an earlier read has shown that. */
  readonly position: number | undefined
  readonly aheadBytes: number
}

export interface PreparedRead {
  /** Undefined if there is no batch before `nextOffset`. */
  readonly window: Window | undefined
  readonly nextOffset: Offset
  readonly aborted: readonly AbortedTransaction[]
}

/** Downloads and checks the batches of one read, which never spans segments. */
export async function prepareRead(context: ReadContext, plan: ReadPlan): Promise<PreparedRead> {
  const { from, log, maxBytes, position, span } = plan
  const file = await SegmentFile.open(context, span.segment)
  const upTo = offset(Math.min(plan.upTo, span.endOffset + 1))
  const start = position === undefined ? undefined : { position, offset: from }
  const scanner = new BatchScanner(file, context, from, upTo, start)
  const window = await scanner.next(maxBytes)
  if (window === undefined) return { window, nextOffset: offset(scanner.emptyUpTo), aborted: [] }
  const nextOffset = offset(window.next.offset)
  try {
    file.markConsumed(window.position, window.next.position)
    void readAhead(context, plan, file, window.next.position).catch(() => undefined)
    const range = { segment: span.segment, bytes: window.bytes, from, upTo: nextOffset }
    const aborted = plan.isCommitted ? await findAborted(context, log, range) : []
    return { window, nextOffset, aborted }
  } catch (error) {
    window.buffer.release()
    throw error
  }
}

/** Continues into the next segment, but no further. A failure is reported by the read that needs the bytes. */
async function readAhead(
  context: ReadContext,
  { aheadBytes, log, span }: ReadPlan,
  file: SegmentFile,
  position: number,
): Promise<void> {
  const bytesLeft = file.readAhead(position, aheadBytes)
  const at = offset(span.endOffset + 1)
  if (bytesLeft === 0 || at >= log.localLogStartOffset) return
  const next = context.index.locate(log, at)
  if (next.kind !== 'segment' || next.span.segment.startOffset !== at) return
  const nextFile = await SegmentFile.open(context, next.span.segment)
  nextFile.readAhead(0, bytesLeft)
}
