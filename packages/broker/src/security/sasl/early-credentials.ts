import { type Doors, offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import {
  ListInterner,
  MetadataDeltaBuilder,
  type MetadataImage,
  readBootstrap,
} from '@samsa/metadata'
import {
  type BatchTools,
  removeUserScramCredentialRecordSchema,
  userScramCredentialRecordSchema,
} from '@samsa/protocol'
import { type MetadataRecord, readCommitted } from '@samsa/raft'

export interface EarlySources {
  readonly doors: Pick<Doors, 'clock' | 'disk'>
  readonly tools: BatchTools
  /** The cluster metadata that this node knows to be committed. */
  readonly image: MetadataImage
  readonly log: PartitionLog
  /** The directory that holds the bootstrap records. */
  readonly directory: string
}

/**
 * Reads the SCRAM credentials for a controller that has not joined its quorum. Controllers must authenticate to
 * each other before they can learn which metadata is committed. Each therefore reads its whole local metadata log
 * or, in a new cluster, its bootstrap records.
 */
export async function readEarlyCredentials(
  sources: EarlySources,
): Promise<MetadataImage['scramCredentials']> {
  const { directory, doors, image, log, tools } = sources
  const builder = new MetadataDeltaBuilder(image, new ListInterner())
  let isNew = image.features.metadataVersion <= 0
  const replay = (records: readonly MetadataRecord[]): void => {
    for (const record of records) {
      if (!isOfScram(record)) continue
      builder.replay(record, 0)
      isNew = false
    }
  }
  await readCommitted(
    log,
    offset(image.offset + 1),
    log.logEndOffset,
    doors.clock,
    tools,
    (batches) => {
      for (const { records } of batches) replay(records)
      return true
    },
  )
  if (isNew) replay(await readBootstrap(doors.disk, directory, tools))
  return builder.scramCredentials.build()
}

function isOfScram({ type }: MetadataRecord): boolean {
  return (
    type === userScramCredentialRecordSchema.type ||
    type === removeUserScramCredentialRecordSchema.type
  )
}
