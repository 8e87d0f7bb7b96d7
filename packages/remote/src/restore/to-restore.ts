/** Presents a topic in tiered storage to the restore that backups use too. */
import type {
  GroupToRestore,
  PartitionToRestore,
  Piece,
  TopicToRestore,
} from '@samsa/backup/restore'
import type { PartitionPlan, RestoreSource } from './plan-partition.ts'
import type { RestorePlan, SourceTopic } from './plan.ts'
import { readBatches } from './read-batches.ts'

/** Planning downloads the whole topic, so `plan` is called only when it is needed, and should keep its result. */
export function topicToRestore(
  from: RestoreSource,
  source: SourceTopic,
  name: string,
  plan: () => Promise<RestorePlan>,
): TopicToRestore {
  return {
    name,
    partitionCount: source.partitions.length,
    sizeBytes: source.sizeBytes,
    configs: { 'remote.storage.enable': 'true', ...source.configs },
    partitions: async () => (await plan()).partitions.map((it) => partitionToRestore(from, it)),
  }
}

function partitionToRestore(
  { store, tools }: RestoreSource,
  plan: PartitionPlan,
): PartitionToRestore {
  const listPieces = (): Piece[] =>
    plan.pieces.map(({ segment, manifest, startOffset, endOffset }) => ({
      startOffset,
      endOffset: endOffset + 1,
      async *read() {
        for await (const batches of readBatches(store, segment, manifest, tools.checksum))
          yield batches.filter((batch) => !plan.transactions.isExcluded(batch))
      },
    }))
  const { startOffset, endOffset } = plan
  return { startOffset, endOffset, pieces: () => Promise.resolve(listPieces()) }
}

/** `plans` has each topic under its name in the new cluster. */
export function groupsToRestore(plans: ReadonlyMap<string, RestorePlan>): GroupToRestore[] {
  const all = [...plans].flatMap(([name, plan]) => plan.groupOffsets.map((it) => ({ ...it, name })))
  return Array.from(
    Map.groupBy(all, ({ groupId }) => groupId),
    ([groupId, offsets]) => ({
      groupId,
      type: 'consumer',
      topics: offsets.map((it) => ({
        name: it.name,
        offsets: [[it.partition, it.offset, it.metadata]],
      })),
    }),
  )
}
