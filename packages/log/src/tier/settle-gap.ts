import { LogSegmentChangedError } from '../errors.ts'
import { mergeRanges } from '../manifest/compare-segments.ts'
import { writeLostMarkers } from '../manifest/lost-markers-file.ts'
import type { OffsetRange } from '../manifest/offset-range.ts'
import type { LogCore } from '../partition/log-core.ts'
import { clipRanges, isUnchecked, overlaps } from '../partition/tracked-gap.ts'
import type { ProducerEntry } from '../producer/producer-entry.ts'
import type { GapCopy } from '../tier-types.ts'

/** See `LogTier.settleGap`. The caller must hold both locks. Rejects with `DiskError`. */
export async function settleGap(
  core: LogCore,
  range: OffsetRange,
  copy: GapCopy | undefined,
  producers: readonly ProducerEntry[],
): Promise<void> {
  // A truncation replaces the gaps, and the check must then be repeated.
  const gap = core.gaps.find((it) => it === range)
  if (gap === undefined) return
  const unsynced = core.undecided.filter((it) => it.isUnsynced === true && overlaps(it, gap))
  if (unsynced.length > 0) {
    const copied = copy === undefined ? [] : unsynced.map((it) => ({ ...it, isUnsynced: false }))
    const undecided = [...core.undecided.filter((it) => !unsynced.includes(it)), ...copied]
    await writeLostMarkers(core.environment.disk, core.identity.path, undecided)
    core.undecided = undecided
  }
  core.producerState.addSequences(producers, gap)
  let { missing } = gap
  for (const { from, to } of clipRanges(copy?.readable ?? [], 0, gap.copiedTo ?? Infinity))
    missing = [...clipRanges(missing, 0, from), ...clipRanges(missing, to, Infinity)]
  missing = mergeRanges([...missing, ...(gap.skipped ?? [])], 0)
  const outcome =
    copy === undefined ? ({ isUncopied: true } as const) : { missing, copiedTo: missing[0]?.from }
  const settled = { ...gap, ...outcome, checkedAt: core.logEndOffset }
  core.gaps = core.gaps.map((it) => (it === gap ? settled : it))
  core.isManifestStale = true
}

/** Records the missing offsets within a segment that is about to be uploaded. The caller must flush before the upload. */
export function recordSkippedOffsets(core: LogCore, { from, to }: OffsetRange): void {
  for (const gap of core.gaps) {
    const within = clipRanges(gap.missing, from, to)
    if (within.length === 0) continue
    // Until a gap is checked, its missing offsets include those that an earlier copy has.
    if (isUnchecked(gap, core.logStartOffset)) {
      const why = 'remote storage must be checked for its lost records'
      throw new LogSegmentChangedError(core.identity.name, why)
    }
    const skipped = mergeRanges([...(gap.skipped ?? []), ...within], 0)
    core.gaps = core.gaps.map((it) => (it === gap ? { ...gap, skipped } : it))
    core.isManifestStale = true
  }
}
