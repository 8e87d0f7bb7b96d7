/**
 * A replica deletes a local segment only after it has itself just seen the copy, in the store that the cluster uses.
 * The copies are inspected when local retention wants to delete, so a partition with nothing to delete costs no request.
 *
 * | a copy is | when | its local records | next |
 * | --- | --- | --- | --- |
 * | recorded | the metadata lists it as finished | stay | seen or damaged; unchanged if the store fails |
 * | seen | its objects have the right sizes | may be deleted, in one pass of retention | recorded |
 * | damaged | an object is missing or has a wrong size | stay, and a leader copies them again | seen or replaced |
 * | replaced | it is damaged, and seen copies have all its offsets | depend on those copies | deleted |
 *
 * A damaged copy stays recorded until it is replaced. Otherwise a leader without its records would skip their offsets.
 */
import { assert, forEachLimited, offset, type Offset, partitionNameOf } from '@samsa/base'
import { findUncovered, isWhole, type OffsetRange, overlaps, spansOf } from '../metadata/spans.ts'
import { type RemoteSegment, SegmentState } from '../metadata/types.ts'
import { Job } from '../work/job.ts'
import { type Report, TierError } from '../work/problems.ts'
import { updateOf } from './context.ts'
import { inspectCopy, INSPECTIONS_AT_ONCE } from './inspect-copies.ts'
import { findCopiedEnd } from './plans.ts'
import { type ReplicaScope, shapeOf } from './replica-scope.ts'

/** A process or a disk can stall between the inspection and the deletion. */
const SEEN_MS_MAX = 60_000
/** Whatever has damaged one copy, such as a lifecycle rule, may also damage those that are no longer on disk. */
const DAMAGE_REPORT_MS = 3_600_000

export class LocalDeletion {
  readonly #scope: ReplicaScope
  readonly #onDamage: () => void
  readonly #job: Job
  readonly #reportReplaced: Report
  /** The offset below which local retention wants to delete. */
  #wantedEnd = offset(0)
  /** Set only during the pass of retention that follows an inspection. */
  #seen: { readonly segments: readonly RemoteSegment[]; readonly sinceMs: number } | undefined
  #replacedMs = -Infinity

  constructor(scope: ReplicaScope, onDamage: () => void) {
    const { context, partition, signal } = scope
    const name = partitionNameOf(partition)
    this.#scope = scope
    this.#onDamage = onDamage
    this.#reportReplaced = context.problems.reporter('segments-missing', name)
    signal.addEventListener('abort', () => this.#reportReplaced(undefined))
    this.#job = new Job(
      { ...context.jobSettings, signal },
      {
        run: () => this.#run(),
        report: context.problems.reporter('segments-missing', name),
        failureText: `${name} keeps segments on disk beyond its local retention`,
      },
    )
  }

  /** The log's `CopyCheck`. */
  findSeenEnd(wantedEnd: Offset): Offset {
    const { context, log, isCurrent } = this.#scope
    const seen = this.#seen
    this.#wantedEnd = wantedEnd
    if (seen === undefined) this.#job.request()
    const ageMs = context.host.clock.monotonicMs() - (seen?.sinceMs ?? -Infinity)
    if (seen === undefined || ageMs > SEEN_MS_MAX || !isCurrent) return offset(0)
    // The leader epochs are compared now, because the log may have been truncated since the inspection.
    const shape = shapeOf(log)
    const local = log.tier.closedSegments(log.logStartOffset)
    return offset(findCopiedEnd(spansOf(seen.segments, shape), shape, local).offset + 1)
  }

  expireReport(): void {
    const ageMs = this.#scope.context.host.clock.monotonicMs() - this.#replacedMs
    if (ageMs > DAMAGE_REPORT_MS) this.#reportReplaced(undefined)
  }

  async #run(): Promise<void> {
    const { context, log, replica, signal } = this.#scope
    const range = { from: log.localLogStartOffset, to: this.#wantedEnd }
    if (!this.#scope.isCurrent || range.from >= range.to) return
    const seen = await context.inspectionSlots.run(signal, async () => {
      const sinceMs = context.host.clock.monotonicMs()
      await context.ownership.check(signal)
      const segments = await this.#inspect(range)
      if (this.#listDamaged().length > 0) await this.#replaceDamaged()
      return { segments, sinceMs }
    })
    // Readers may choose a damaged copy even where an intact one overlaps it.
    const damaged = this.#listDamaged().find(({ endOffset }) => endOffset >= range.from)
    assert(this.#seen === undefined, 'an inspection is used for one pass of retention')
    this.#seen = seen
    try {
      await log.tier.applyRetention(
        offset(Math.min(replica.highWatermark, damaged?.startOffset ?? Infinity)),
      )
    } finally {
      this.#seen = undefined
    }
    if (damaged !== undefined) throw new TierError(this.#describeDamage(damaged))
    if (log.localLogStartOffset > range.from) this.#job.request()
    else if (context.host.clock.monotonicMs() - seen.sinceMs > SEEN_MS_MAX)
      throw new TierError(`the check of their copies took over ${SEEN_MS_MAX / 1000} s.`)
  }

  #listCopies(): RemoteSegment[] {
    const { context, log, partition } = this.#scope
    return spansOf(context.metadata.segmentsOf(partition)?.finished() ?? [], shapeOf(log))
      .filter((span) => isWhole(span) && span.endOffset >= log.logStartOffset)
      .map(({ segment }) => segment)
  }

  #listDamaged(): RemoteSegment[] {
    const { damagedCopies } = this.#scope
    if (damagedCopies.size === 0) return []
    return this.#listCopies().filter(({ segmentId }) => damagedCopies.has(segmentId))
  }

  /** Returns the intact copies that overlap a range, and notes the others. */
  async #inspect(range: OffsetRange): Promise<RemoteSegment[]> {
    const { context, damagedCopies, signal } = this.#scope
    const copies = this.#listCopies().filter((segment) => overlaps(segment, range))
    await forEachLimited(copies, INSPECTIONS_AT_ONCE, async (segment) => {
      const fault = await inspectCopy(context.host.store, segment, signal)
      if (fault === undefined) damagedCopies.delete(segment.segmentId)
      else damagedCopies.set(segment.segmentId, fault)
    })
    return copies.filter(({ segmentId }) => !damagedCopies.has(segmentId))
  }

  /** Objects seldom vanish alone, so this inspects the copies of all local segments, and not only of those that are due. */
  async #replaceDamaged(): Promise<void> {
    const { context, damagedCopies, log, partition, signal } = this.#scope
    // The leader may have deleted the objects because they expired.
    await context.metadata.catchUp(partition)
    const [first] = this.#listDamaged()
    if (first === undefined) return
    const intact = await this.#inspect({ from: first.startOffset, to: log.logEndOffset })
    this.#onDamage()
    const replaced = this.#listDamaged().filter(({ startOffset, endOffset }) => {
      const from = offset(Math.max(startOffset, log.logStartOffset))
      return findUncovered(intact, { from, to: offset(endOffset + 1) }).length === 0
    })
    if (replaced.length === 0) return
    // A folder that was unmounted during the inspection would make intact copies look damaged.
    await context.ownership.check(signal)
    await context.metadata.write(
      partition,
      replaced.map((segment) => updateOf(context, segment, SegmentState.DELETE_STARTED)),
    )
    this.#replacedMs = context.host.clock.monotonicMs()
    this.#reportReplaced(
      `Remote segments of ${partitionNameOf(partition)} had vanished or were damaged, and were copied again from disk ` +
        `(${damagedCopies.get(replaced[0]!.segmentId)}). Check the bucket's lifecycle rules, and run "samsa tier ` +
        'check" for older segments. This report ends after an hour.',
    )
    for (const { segmentId } of replaced) damagedCopies.delete(segmentId)
  }

  #describeDamage({ segmentId, startOffset, endOffset }: RemoteSegment): string {
    const { context, damagedCopies, isLeader } = this.#scope
    const advice = isLeader
      ? 'The records on disk are copied again. If this lasts, restore the objects or run "samsa tier repair".'
      : `If this lasts, make broker ${context.host.nodeId} the partition's leader, so that it copies them again.`
    return `the copy of offsets ${startOffset} to ${endOffset} has vanished or is damaged (${damagedCopies.get(segmentId)}). ${advice}`
  }
}
