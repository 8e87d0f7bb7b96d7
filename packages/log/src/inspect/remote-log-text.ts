import { decodeRemoteLogRecord, RemoteLogRecordType } from '@samsa/protocol'

const SEGMENT_STATES = [
  'COPY_SEGMENT_STARTED',
  'COPY_SEGMENT_FINISHED',
  'DELETE_SEGMENT_STARTED',
  'DELETE_SEGMENT_FINISHED',
]
const DELETION_STATES = [
  'DELETE_PARTITION_MARKED',
  'DELETE_PARTITION_STARTED',
  'DELETE_PARTITION_FINISHED',
]

interface PartitionId {
  readonly name: string
  readonly id: string
  readonly partition: number
}

type Value = string | number | bigint | boolean | undefined

function formatObject(name: string, fields: Readonly<Record<string, Value>>): string {
  const pairs = Object.entries(fields).map(([key, value]) => `${key}=${value ?? null}`)
  return `${name}{${pairs.join(', ')}}`
}

const formatPartition = ({ id, name, partition }: PartitionId): string =>
  `${id}:${name}-${partition}`

const formatId = ({
  topicIdPartition,
  id,
}: {
  topicIdPartition: PartitionId
  id: string
}): string =>
  formatObject('RemoteLogSegmentId', { topicIdPartition: formatPartition(topicIdPartition), id })

/** Formats a record of `__remote_log_metadata` as kafka-dump-log does, with Java's `toString`. Throws `DecodeError`. */
export function formatRemoteLogRecord(bytes: Uint8Array): string {
  const { type, message } = decodeRemoteLogRecord(bytes)
  const { brokerId, eventTimestampMs } = message
  if (type === RemoteLogRecordType.RemotePartitionDeleteMetadataRecord) {
    const topicPartition = formatPartition(message.topicIdPartition)
    const state = DELETION_STATES[message.remotePartitionDeleteState]
    return formatObject('RemotePartitionDeleteMetadata', {
      topicPartition,
      state,
      eventTimestampMs,
      brokerId,
    })
  }
  const state = SEGMENT_STATES[message.remoteLogSegmentState]
  const customMetadata =
    message.customMetadata === null
      ? 'Optional.empty'
      : `Optional[CustomMetadata{${message.customMetadata.length} bytes}]`
  if (type === RemoteLogRecordType.RemoteLogSegmentMetadataUpdateRecord) {
    const remoteLogSegmentId = formatId(message.remoteLogSegmentId)
    const fields = { remoteLogSegmentId, customMetadata, state, eventTimestampMs, brokerId }
    return formatObject('RemoteLogSegmentMetadataUpdate', fields)
  }
  const { startOffset, endOffset, maxTimestampMs, segmentSizeInBytes } = message
  const epochs = message.segmentLeaderEpochs
    .toSorted((one, other) => one.leaderEpoch - other.leaderEpoch)
    .map(({ leaderEpoch, offset }) => `${leaderEpoch}=${offset}`)
  const segmentLeaderEpochs = `{${epochs.join(', ')}}`
  const rest = {
    segmentLeaderEpochs,
    segmentSizeInBytes,
    customMetadata,
    state,
    txnIdxEmpty: message.txnIndexEmpty,
  }
  if (type === RemoteLogRecordType.RemoteLogSegmentMetadataSnapshotRecord) {
    const fields = { segmentId: message.segmentId, startOffset, endOffset, maxTimestampMs, ...rest }
    return formatObject('RemoteLogSegmentMetadataSnapshot', fields)
  }
  const remoteLogSegmentId = formatId(message.remoteLogSegmentId)
  const fields = {
    remoteLogSegmentId,
    startOffset,
    endOffset,
    brokerId,
    maxTimestampMs,
    eventTimestampMs,
    ...rest,
  }
  return formatObject('RemoteLogSegmentMetadata', fields)
}
