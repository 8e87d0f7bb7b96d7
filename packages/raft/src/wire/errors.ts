import { ErrorCode, errorName } from '@samsa/protocol'
import type { RaftError } from '../core/index.ts'

/** The set of Raft error names. Typed as a `Record`, so that the compiler checks that none is missing. */
const raftErrors: Readonly<Record<RaftError, true>> = {
  NONE: true,
  BROKER_NOT_AVAILABLE: true,
  DUPLICATE_VOTER: true,
  FENCED_LEADER_EPOCH: true,
  INVALID_REQUEST: true,
  INVALID_VOTER_KEY: true,
  NOT_LEADER_OR_FOLLOWER: true,
  POSITION_OUT_OF_RANGE: true,
  REQUEST_TIMED_OUT: true,
  SNAPSHOT_NOT_FOUND: true,
  UNKNOWN_LEADER_EPOCH: true,
  UNKNOWN_SERVER_ERROR: true,
  UNSUPPORTED_VERSION: true,
  VOTER_NOT_FOUND: true,
}

export function codeOf(error: RaftError): number {
  return ErrorCode[error]
}

export function raftErrorOf(code: number): RaftError {
  const name = errorName(code)
  return Object.hasOwn(raftErrors, name) ? (name as RaftError) : 'UNKNOWN_SERVER_ERROR'
}
