import { ErrorCode } from '@samsa/protocol'
import type { RemoteSegment } from '../metadata/types.ts'
import { SegmentStoreError } from '../segments/types.ts'
import { codeOf, TierError } from '../work/problems.ts'

export const nameOf = ({ segmentId, startOffset }: RemoteSegment): string =>
  `the remote segment ${segmentId} that starts at offset ${startOffset}`

export function corruptError(segment: RemoteSegment, what: string): SegmentStoreError {
  return new SegmentStoreError('REMOTE_OBJECT_CORRUPT', `${what} in ${nameOf(segment)}.`)
}

/** Ends a read that needs metadata which is not there yet, or that was cancelled. Health reports leave it out. */
export class NotReadyError extends TierError {
  constructor() {
    super('The remote metadata is still loading.')
  }
}

export function errorCodeOf(error: unknown): number {
  if (error instanceof NotReadyError) return ErrorCode.REPLICA_NOT_AVAILABLE
  const isCorrupt = codeOf(error) === 'REMOTE_OBJECT_CORRUPT'
  return isCorrupt ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR
}
