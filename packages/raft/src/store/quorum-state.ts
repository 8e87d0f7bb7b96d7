import {
  assert,
  type Disk,
  leaderEpoch,
  type LeaderEpoch,
  type NodeId,
  nodeId,
  replaceFile,
  type Uuid,
} from '@samsa/base'
import { readTextFile } from '@samsa/log'
import {
  DecodeError,
  parseQuorumState as parseStoredState,
  parseUuid,
  quorumStateData,
  type QuorumStateData,
  quorumStateDataCurrentVoter,
  quorumStateText,
} from '@samsa/protocol'
import { RaftFileFormatError } from '../errors.ts'

/** The state that a voter must persist: its epoch, its vote and the leader. */
export interface QuorumState {
  readonly leaderEpoch: LeaderEpoch
  /** The KRaft leader's node ID; −1 if it is unknown. */
  readonly leaderId: NodeId
  /** The ID of the candidate that this replica voted for in this epoch; −1 if it has not voted or is the leader. */
  readonly votedId: NodeId
  /** The directory id of the candidate that this replica voted for; all zeros if unknown. */
  readonly votedDirectoryId: Uuid
}

const QUORUM_STATE_FILE = 'quorum-state'
const QUORUM_STATE_BYTES_MAX = 1_048_576

/**
 * Formats the `quorum-state` file (`docs/formats/quorum-state.md`). Version 0, for `kraft.version` 0, lists the
 * static voters. Version 1 is for dynamic voters (KIP-853).
 */
export function formatQuorumState(
  state: QuorumState,
  kraftVersion: number,
  voters: readonly NodeId[],
): string {
  // Validate the IDs now, instead of writing a `quorum-state` file that the next start could not read.
  assert(
    state.leaderId >= -1 && state.votedId >= -1,
    'the leaderId and votedId in quorum-state must each be a node id or -1',
  )
  if (kraftVersion > 0) return quorumStateText(quorumStateData(state), 1)
  const { leaderId, leaderEpoch: epoch, votedId } = state
  const currentVoters = voters.map((voterId) => quorumStateDataCurrentVoter({ voterId }))
  return quorumStateText(
    quorumStateData({ leaderId, leaderEpoch: epoch, votedId, currentVoters }),
    0,
  )
}

/** Parses the `quorum-state` file. Throws `RaftFileFormatError`. */
export function parseQuorumState(text: string, path: string): QuorumState {
  const data = parsed(text, path)
  const checked = (name: 'leaderEpoch' | 'leaderId' | 'votedId'): number => {
    const value = data[name]
    if (!Number.isInteger(value) || value < -1 || value > 0x7fffffff) {
      throw new RaftFileFormatError(path, `field ${name} has the invalid value ${value}`)
    }
    return value
  }
  const votedDirectoryId = parseUuid(data.votedDirectoryId)
  if (votedDirectoryId === null) {
    throw new RaftFileFormatError(path, `votedDirectoryId is "${data.votedDirectoryId}"`)
  }
  return {
    leaderEpoch: leaderEpoch(checked('leaderEpoch')),
    leaderId: nodeId(checked('leaderId')),
    votedId: nodeId(checked('votedId')),
    votedDirectoryId,
  }
}

/** Returns the static voters listed in a `quorum-state` file; none in version 1. Throws `RaftFileFormatError`. */
export function parseStoredVoters(text: string, path: string): readonly NodeId[] {
  return (parsed(text, path).currentVoters ?? []).map(({ voterId }) => nodeId(voterId))
}

/** Reads the IDs of the static voters from the directory's `quorum-state` file; empty if there is no such file. */
export async function readStoredVoters(disk: Disk, directory: string): Promise<readonly NodeId[]> {
  const path = `${directory}/${QUORUM_STATE_FILE}`
  const text = await readTextFile(disk, path, QUORUM_STATE_BYTES_MAX)
  return text === undefined ? [] : parseStoredVoters(text, path)
}

function parsed(text: string, path: string): QuorumStateData {
  try {
    return parseStoredState(text).state
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    throw new RaftFileFormatError(path, error.message, { cause: error })
  }
}

/** Reads `quorum-state` from the metadata log directory; undefined if the file does not exist. */
export async function readQuorumState(
  disk: Disk,
  directory: string,
): Promise<QuorumState | undefined> {
  const path = `${directory}/${QUORUM_STATE_FILE}`
  const text = await readTextFile(disk, path, QUORUM_STATE_BYTES_MAX)
  return text === undefined ? undefined : parseQuorumState(text, path)
}

/** Writes `quorum-state` and syncs it to disk. */
export function writeQuorumState(
  disk: Disk,
  directory: string,
  state: QuorumState,
  kraftVersion: number,
  voters: readonly NodeId[],
): Promise<void> {
  const content = Buffer.from(formatQuorumState(state, kraftVersion, voters))
  return replaceFile(disk, directory, QUORUM_STATE_FILE, content, { syncClass: 'quorum' })
}
