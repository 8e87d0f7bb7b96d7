import { leaderEpoch, nodeId, offset, uuid } from '@samsa/base'
import type { LogShape } from '../src/metadata/spans.ts'
import { type EpochStart, type RemoteSegment, SegmentState } from '../src/metadata/types.ts'

/** Parses `0@5 2@20` as epoch 0 from offset 5 and epoch 2 from offset 20. */
export function epochsOf(text: string): EpochStart[] {
  return text
    .split(' ')
    .map((entry) => entry.split('@').map(Number))
    .map(([epoch, start]) => ({ epoch: leaderEpoch(epoch!), startOffset: offset(start!) }))
}

export function segmentOf(
  start: number,
  end: number,
  epochs = `0@${start}`,
  more: Partial<RemoteSegment> = {},
): RemoteSegment {
  return {
    topic: 't',
    topicId: uuid('rscNBBkdQi6rKsldeK57BQ'),
    partition: 0,
    segmentId: uuid('G762ZT7jSg-DpwWPe7l2nA'),
    startOffset: offset(start),
    endOffset: offset(end),
    maxTimestampMs: 1000,
    brokerId: nodeId(1),
    eventTimestampMs: 2000,
    leaderEpochs: epochsOf(epochs),
    sizeBytes: 100,
    customMetadata: null,
    isTransactionIndexEmpty: true,
    state: SegmentState.COPY_FINISHED,
    ...more,
  }
}

export function logOf(epochs: string, start: number, localStart: number, end: number): LogShape {
  return {
    leaderEpochs: epochsOf(epochs),
    logStartOffset: offset(start),
    localLogStartOffset: offset(localStart),
    logEndOffset: offset(end),
  }
}
