import { ListInterner } from '../image/interner.ts'
import type { MetadataImage } from '../image/image.ts'
import { MetadataReplay } from '../image/replay.ts'
import type {
  ControllerOperation,
  Decision,
  DecisionContext,
  MetadataRecord,
  PartialDecision,
} from './controller.ts'

/**
 * Combines several controller operations into one. Each sees the metadata image that the earlier ones produce. The
 * combined operation may span several event loop turns if one of its parts does.
 */
export function inSequence(
  image: MetadataImage,
  context: DecisionContext,
  operations: readonly ControllerOperation<unknown>[],
): Decision<void> | PartialDecision<void> {
  let records: readonly MetadataRecord[] = []
  for (const [index, operation] of operations.entries()) {
    const latest = records.length === 0 ? image : replayed(image, records, context.nextOffset)
    const decided = operation.decide(latest, context)
    if (decided.records.length > 0) records = [...records, ...decided.records]
    if (decided.rest !== undefined) {
      const left = [decided.rest, ...operations.slice(index + 1)]
      const rest: ControllerOperation<void> = {
        name: operation.name,
        decide: (later, itsContext) => inSequence(later, itsContext, left),
      }
      return { records, rest, isAtomic: false }
    }
  }
  return { records, response: undefined, isAtomic: false }
}

function replayed(
  image: MetadataImage,
  records: readonly MetadataRecord[],
  firstOffset: number,
): MetadataImage {
  const replay = new MetadataReplay(image, new ListInterner())
  for (const [index, record] of records.entries()) {
    replay.record(record, firstOffset + index, image.leaderEpoch)
  }
  replay.steps()
  return replay.image
}
