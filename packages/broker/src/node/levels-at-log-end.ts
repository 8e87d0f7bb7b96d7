import { type Clock, offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import { METADATA_VERSION, type MetadataImage } from '@samsa/metadata'
import { type BatchTools, type FeatureLevelRecord, featureLevelRecordSchema } from '@samsa/protocol'
import { readCommitted } from '@samsa/raft'

/** The feature levels of a metadata image after applying all later records in the log, committed or not. */
export async function levelsAtLogEnd(
  image: MetadataImage,
  log: PartitionLog,
  clock: Clock,
  tools: BatchTools,
): Promise<MetadataImage['features']> {
  const levels = new Map(image.features.levels)
  const start = offset(Math.max(image.offset + 1, log.logStartOffset))
  await readCommitted(log, start, log.logEndOffset, clock, tools, (batches) => {
    for (const { message, type } of batches.flatMap(({ records }) => records)) {
      if (type !== featureLevelRecordSchema.type) continue
      const { featureLevel, name } = message as FeatureLevelRecord
      levels.set(name, featureLevel)
    }
    return true
  })
  return { metadataVersion: levels.get(METADATA_VERSION) ?? 0, levels }
}
