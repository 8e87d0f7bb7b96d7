import { NO_OFFSET, type Offset } from '@samsa/base'
import type { LogRead, PartitionLog } from '@samsa/log'
import { ErrorCode } from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import type { RemoteReadOptions } from './remote-tier.ts'

/** Like `RemoteTier.poll`. A node without tiered storage gives a retriable error, and never OFFSET_OUT_OF_RANGE. */
export function pollRemote(
  replica: LocalPartition,
  from: Offset,
  options: RemoteReadOptions,
  onReady: () => void,
): LogRead | undefined {
  const { log, tier } = replica
  if (tier === undefined) return emptyRead(log, from, ErrorCode.REPLICA_NOT_AVAILABLE)
  return tier.poll(replica, from, options, onReady)
}

/** Reads at any offset from the log start on. An offset that has just left the local disk gives a retriable error. */
export async function readAnywhere(
  replica: LocalPartition,
  from: Offset,
  options: RemoteReadOptions,
): Promise<LogRead> {
  const { log } = replica
  while (isRemote(log, from)) {
    const ready = Promise.withResolvers<void>()
    const read = pollRemote(replica, from, options, ready.resolve)
    if (read !== undefined) return read
    await ready.promise
  }
  const read = await new Promise<LogRead>((resolve) => log.read(from, options, resolve))
  if (read.errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE || !isRemote(log, from)) return read
  read.release()
  return emptyRead(log, from, ErrorCode.REPLICA_NOT_AVAILABLE)
}

/** Whether an offset belongs to the partition, but is only in remote storage. */
export function isRemote(log: PartitionLog, at: Offset): boolean {
  return at < log.localLogStartOffset && at >= log.logStartOffset
}

export function emptyRead(log: PartitionLog, at: Offset, errorCode: number): LogRead {
  return {
    errorCode,
    pieces: [],
    span: undefined,
    sizeBytes: 0,
    baseOffset: NO_OFFSET,
    nextOffset: at,
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    abortedTransactions: [],
    release: () => {},
  }
}
