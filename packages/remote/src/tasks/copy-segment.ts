import { messageOf, offset, type Uuid } from '@samsa/base'
import type { ClosedSegment, SegmentView } from '@samsa/log'
import type { MetadataEvent } from '../metadata/events.ts'
import { type RemoteSegment, SegmentState } from '../metadata/types.ts'
import { CHECKSUMS_FIELD_BYTES } from '../segments/keys.ts'
import type { Throttle } from '../work/copy-throttle.ts'
import { TierError } from '../work/problems.ts'
import { updateOf } from './context.ts'
import type { ReplicaScope } from './replica-scope.ts'

/** Makes one attempt to copy a segment. Its ID is in `running` until the attempt has ended. */
export async function copySegment(
  scope: ReplicaScope,
  { baseOffset }: ClosedSegment,
  running: Set<Uuid>,
  throttle: Throttle,
): Promise<void> {
  const { context, partition } = scope
  const view = await scope.log.tier.viewSegment(baseOffset)
  const segment = describeCopy(scope, view)
  running.add(segment.segmentId)
  try {
    await context.metadata.write(partition, [{ type: 'segment', value: segment }])
    context.count(partition.topic, 'copyRequests')
    const customMetadata = await upload(scope, segment, view, throttle).catch((error: unknown) => {
      void abandon(scope, segment)
      throw error
    })
    // If this write fails, it may still take effect and let a replica delete its segment. The objects must then stay.
    const finish = updateOf(context, { ...segment, customMetadata }, SegmentState.COPY_FINISHED)
    const segments = await context.metadata.write(partition, [finish])
    if (segments.get(segment.segmentId)?.state !== SegmentState.COPY_FINISHED) {
      void abandon(scope, segment)
      throw new TierError(
        `the record of segment ${segment.segmentId} was removed during its upload.`,
      )
    }
    context.count(partition.topic, 'copyBytes', segment.sizeBytes)
  } finally {
    running.delete(segment.segmentId)
  }
}

function describeCopy(scope: ReplicaScope, view: SegmentView): RemoteSegment {
  const { host } = scope.context
  const { baseOffset, nextOffset, leaderEpochs } = view
  scope.ensureCurrent()
  if (nextOffset > scope.replica.lastStableOffset)
    throw new TierError(
      `the segment at offset ${baseOffset} now ends above the last stable offset.`,
    )
  if (leaderEpochs.length === 0) {
    throw new TierError(
      `offset ${baseOffset} has no leader epoch, as in the message formats before Kafka 0.11. Wait until these ` +
        'records expire, or delete them.',
    )
  }
  return {
    ...scope.partition,
    segmentId: host.random.uuid(),
    startOffset: baseOffset,
    endOffset: offset(nextOffset - 1),
    maxTimestampMs: Math.trunc(view.maxTimestampMs),
    brokerId: host.nodeId,
    eventTimestampMs: host.clock.wallMs(),
    leaderEpochs: leaderEpochs.map(({ epoch, startOffset }) => ({ epoch, startOffset })),
    sizeBytes: view.sizeBytes,
    customMetadata: null,
    isTransactionIndexEmpty: view.transactionIndex === undefined,
    state: SegmentState.COPY_STARTED,
  }
}

async function upload(
  scope: ReplicaScope,
  segment: RemoteSegment,
  view: SegmentView,
  throttle: Throttle,
): Promise<Uint8Array> {
  const { host, quota, claim } = scope.context
  const ensureWanted = (): void => {
    scope.ensureCurrent()
    if (scope.log.config.isRemoteCopyDisabled) throw new TierError('copying was disabled.')
  }
  const read = async (position: number, into: Uint8Array): Promise<void> => {
    await throttle(into.length, scope.signal)
    await quota.take(into.length, scope.signal)
    ensureWanted()
    await view.read(position, into)
  }
  ensureWanted()
  const { customMetadata } = await host.store.upload(segment, { ...view, read }, scope.signal)
  // If the folder was unmounted meanwhile, the objects are on the disk below it.
  await claim.check(scope.signal)
  scope.ensureCurrent()
  const key = 'remote.log.metadata.custom.metadata.max.bytes'
  // The checksums do not count, so a limit that suits Aiven's plug-in suits Samsa too.
  if (customMetadata.length - CHECKSUMS_FIELD_BYTES <= host.number(key)) return customMetadata
  throw new TierError(
    `a segment's custom metadata has ${customMetadata.length} bytes. Raise ${key}.`,
  )
}

/** Marks a copy that can never be finished, so that any leader of the partition deletes its objects. */
async function abandon(
  { context, partition }: ReplicaScope,
  segment: RemoteSegment,
): Promise<void> {
  const { metadata, host } = context
  try {
    const state = (await metadata.catchUp(partition)).get(segment.segmentId)?.state
    if (state !== undefined && state !== SegmentState.COPY_STARTED) return
    // Another leader may have deleted the segment before our last objects arrived.
    const start: MetadataEvent[] = state === undefined ? [{ type: 'segment', value: segment }] : []
    await metadata.write(partition, [
      ...start,
      updateOf(context, segment, SegmentState.DELETE_STARTED),
    ])
  } catch (error) {
    const fields = { segment: segment.segmentId, error: messageOf(error) }
    host.logger.log(
      'debug',
      'cannot mark a failed copy; it is deleted once another copy exists',
      fields,
    )
  }
}
