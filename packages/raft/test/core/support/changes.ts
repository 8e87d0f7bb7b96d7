import { latestVoters, type RaftState, type RaftRole } from '../../../src/core/index.ts'
import { nameOf, namesOf, textOfVoters } from './notation.ts'

/**
 * Describes the changes to a Raft replica's state for a test transcript. Changes that are evident from the
 * replica's actions are left out.
 */
export function changesOf(before: RaftState, after: RaftState): readonly string[] {
  const voters = textOfVoters(latestVoters(after.voters).voters)
  const isOther = textOfVoters(latestVoters(before.voters).voters) !== voters
  return [
    ...(before.role.name === after.role.name
      ? []
      : [`is ${after.role.name} (was ${before.role.name})`]),
    ...detailsOf(after.role).filter((detail) => !detailsOf(before.role).includes(detail)),
    ...(isOther ? [`uses voters ${voters}`] : []),
  ]
}

function detailsOf(role: RaftRole): readonly string[] {
  switch (role.name) {
    case 'unattached':
      return []
    case 'prospective':
    case 'candidate': {
      const ids = (those: readonly number[]): string => those.map((id) => `n${id}`).join(' ')
      // A candidate may have no votes at all, because a replica that started with an empty log does not vote for
      // itself yet.
      if (role.granted.length + role.rejected.length === 0) return []
      const refused = role.rejected.length === 0 ? '' : `, no from ${ids(role.rejected)}`
      return [`has yes from ${ids(role.granted)}${refused}`]
    }
    case 'follower': {
      const { snapshot } = role
      return snapshot === null
        ? []
        : [`fetches snapshot ${snapshot.id.offset}@${snapshot.id.epoch}`]
    }
    case 'leader': {
      const { change, observers, parked, voters } = role
      const known = [...voters, ...observers].filter(({ endOffset }) => endOffset >= 0)
      const waiting = parked.map(({ request }) => request.replica)
      return [
        ...known.map(({ endOffset, key }) => `tracks ${nameOf(key)} up to ${endOffset}`),
        ...(waiting.length === 0 ? [] : [`parks the fetch of ${namesOf(waiting)}`]),
        ...(change === null
          ? []
          : [`has ${change.api} of ${nameOf(change.voter)} ${change.stage}`]),
      ]
    }
    case 'resigned': {
      const { unacknowledged } = role
      return unacknowledged.length === 0
        ? []
        : [`waits for n${unacknowledged.join(' n')} to acknowledge`]
    }
  }
}
