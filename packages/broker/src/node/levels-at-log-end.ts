import { type Clock, offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import { METADATA_VERSION, type MetadataImage } from '@samsa/metadata'
import { type BatchTools, type FeatureLevelRecord, featureLevelRecordSchema } from '@samsa/protocol'
import { readCommitted } from '@samsa/raft'

/**
 * Returns the feature levels at the end of the metadata log: those of the given image, updated with all later
 * records, committed or not.
 */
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
