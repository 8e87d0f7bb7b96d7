import { ZERO_UUID } from '@samsa/base'
import {
  type OffsetAndEpoch,
  type RaftEffect,
  type RaftRequest,
  type RaftResponse,
  type ReplicaKey,
  type VoterSet,
} from '../../../src/core/index.ts'
import type { Entry } from './memory-log.ts'

/**
 * The notation used in scenario transcripts and traces. `5@3` is a log position: end offset 5, last record in
 * epoch 3. `n1'` is node 1 with its second disk, and `n1''` with its third.
 */

export function nameOf({ directoryId, id }: ReplicaKey): string {
  const disk = directoryId === ZERO_UUID ? 0 : Number(/(\d+)A$/.exec(directoryId)?.[1] ?? 0)
  return `n${id}${"'".repeat(disk)}`
}

export const namesOf = (replicas: readonly ReplicaKey[]): string => replicas.map(nameOf).join(' ')

export const textOfPosition = ({ epoch, offset }: OffsetAndEpoch): string => `${offset}@${epoch}`

export function textOfEntries(entries: readonly Entry[]): string {
  return entries
    .map(({ value, voters }) => (voters ? `voters(${namesOf(voters)})` : value))
    .join(', ')
}

function entriesIn(records: Uint8Array): readonly Entry[] {
  return records.length === 0 ? [] : (JSON.parse(Buffer.from(records).toString()) as Entry[])
}

export function textOfRequest(request: RaftRequest): string {
  switch (request.api) {
    case 'Vote': {
      const { epoch, logEnd } = request
      return `${apiOf(request)}? epoch ${epoch}, log ends at ${textOfPosition(logEnd)}`
    }
    case 'BeginQuorumEpoch':
      return `BeginQuorumEpoch: n${request.leaderId} leads epoch ${request.epoch}`
    case 'EndQuorumEpoch': {
      const { epoch, successors } = request
      return `EndQuorumEpoch: epoch ${epoch} ends, successors ${namesOf(successors)}`
    }
    case 'Fetch': {
      const { epoch, highWatermark, logEnd } = request
      const known = highWatermark < 0 ? 'no high watermark' : `high watermark ${highWatermark}`
      return `Fetch? epoch ${epoch}, from ${textOfPosition(logEnd)}, knows ${known}`
    }
    case 'FetchSnapshot':
      return `FetchSnapshot? epoch ${request.epoch}, ${textOfPosition(request.snapshot)} from byte ${request.position}`
    case 'AddRaftVoter':
      return `AddRaftVoter? ${nameOf(request.voter)}`
    case 'RemoveRaftVoter':
      return `RemoveRaftVoter? ${nameOf(request.voter)}`
    case 'UpdateRaftVoter': {
      const { endpoints, kraftVersionMax, kraftVersionMin, voter } = request
      const ports = endpoints.map(({ host, port }) => `${host}:${port}`).join(', ')
      const levels = `kraft.version ${kraftVersionMin}-${kraftVersionMax}`
      return `UpdateRaftVoter? ${nameOf(voter)} is at ${ports}, supports ${levels}`
    }
    case 'ApiVersions':
      return 'ApiVersions?'
  }
}

/** Formats a response, optionally labeled with a more specific request name such as `PreVote`. */
export function textOfResponse(response: RaftResponse, api: string = response.api): string {
  const { error } = response
  if (response.api === 'ApiVersions') {
    return `ApiVersions: kraft.version ${response.kraftVersionMin}-${response.kraftVersionMax}`
  }
  if ('message' in response) {
    return error === 'NONE' ? `${api}: done` : `${api}: ${error}. ${response.message}`
  }
  const { epoch, leaderId } = response
  const leader = leaderId < 0 ? 'no leader' : `leader n${leaderId}`
  if (error !== 'NONE') return `${api}: ${error}, epoch ${epoch}, ${leader}`
  switch (response.api) {
    case 'Vote':
      return `${api}: ${response.isGranted ? 'yes' : 'no'}, epoch ${epoch}, ${leader}`
    case 'Fetch': {
      const { diverging, highWatermark, records, snapshot } = response
      if (diverging !== null)
        return `Fetch: the logs diverge at or before ${textOfPosition(diverging)}`
      if (snapshot !== null) return `Fetch: load snapshot ${textOfPosition(snapshot)}`
      const entries = entriesIn(records)
      const what = entries.length === 0 ? 'no records' : textOfEntries(entries)
      return `Fetch: ${what}; high watermark ${highWatermark}`
    }
    case 'FetchSnapshot': {
      const { bytes, position, sizeBytes, snapshot } = response
      const range = `bytes ${position} to ${position + bytes.length} of ${sizeBytes}`
      return `FetchSnapshot: ${textOfPosition(snapshot)}, ${range}`
    }
    case 'BeginQuorumEpoch':
    case 'EndQuorumEpoch':
    case 'UpdateRaftVoter':
      return `${api}: ok`
  }
}

/** Returns the request's API name, distinguishing `PreVote` from `Vote`. */
export function apiOf(request: RaftRequest): string {
  return request.api === 'Vote' && request.isPreVote ? 'PreVote' : request.api
}

/**
 * Describes a Raft action for a test transcript. Returns undefined for messages, which the simulated network logs
 * instead.
 */
export function textOfEffect(effect: RaftEffect): string | undefined {
  switch (effect.kind) {
    case 'persist': {
      const { epoch, leaderId, votedDirectoryId: directoryId, votedId: id } = effect.election
      const voted = id < 0 ? [] : [`voted for ${nameOf({ id, directoryId })}`]
      const leader = leaderId < 0 ? [] : [`leader n${leaderId}`]
      return `persists: ${[`epoch ${epoch}`, ...voted, ...leader].join(', ')}`
    }
    case 'lead': {
      const granting = effect.grantingIds.map((id) => `n${id}`).join(' ')
      return `begins epoch ${effect.epoch} at offset ${effect.startOffset}, elected by ${granting}`
    }
    case 'appendVoters': {
      const version =
        effect.kraftVersion === null ? '' : ` with kraft.version ${effect.kraftVersion}`
      return `appends voters: ${textOfVoters(effect.voters)}${version}`
    }
    case 'stepDown':
      return 'steps down'
    case 'appendFetched':
      return `appends ${textOfEntries(entriesIn(effect.records))}`
    case 'truncate':
      return `truncates its log to ${effect.endOffset}`
    case 'storeSnapshot': {
      const { bytes, isLast, position, snapshot } = effect
      const end = isLast ? ', the last; its log restarts there' : ''
      return `stores bytes ${position} to ${position + bytes.length} of snapshot ${textOfPosition(snapshot)}${end}`
    }
    case 'caughtUp':
      return 'has caught up and may vote'
    case 'commit':
      return `high watermark ${effect.highWatermark}`
    case 'leaderChange': {
      const { epoch, leaderId } = effect
      return leaderId < 0
        ? `knows no leader in epoch ${epoch}`
        : `knows leader n${leaderId} of epoch ${epoch}`
    }
    case 'fail':
      return `fails: ${effect.reason}`
    case 'send':
    case 'reply':
    case 'replyRecords':
    case 'replySnapshot':
      return undefined
  }
}

/** Formats the voters, with their ports if those are not the default. */
export function textOfVoters(voters: VoterSet): string {
  const texts = voters.map((voter) => {
    const [endpoint] = voter.endpoints
    const port = endpoint === undefined || endpoint.port === 9093 ? '' : `:${endpoint.port}`
    return `${nameOf(voter)}${port}`
  })
  return texts.join(' ')
}
