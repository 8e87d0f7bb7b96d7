import type { GroupDetails } from '../../../api/groups/types.ts'
import { trackRates, trackSamples } from '../../components/rates.ts'

/**
 * Follows a group's rates. Offsets also jump without consumption: at a reset, for which all members must leave, and
 * past deleted records. So a series begins again whenever the members or the usable partitions change.
 */
export function trackGroup(group: GroupDetails) {
  const { groupId, topics, partitions, members, sampledAtMs, lag, offsetSum, endOffsetSum } = group
  const usable = partitions.filter(
    (it) => it.lag !== null && it.lagCause?.label !== 'Records deleted',
  )
  const writeKey = `${topics.join()} ${partitions.length}`
  const readKey = `${writeKey} ${usable.length} ${members
    .map(({ memberId }) => memberId)
    .sort()
    .join()}`
  const hasMembers = members.length > 0
  const ratesOf = trackRates(`group ${groupId}`, sampledAtMs, [
    [writeKey, endOffsetSum],
    [readKey, hasMembers ? offsetSum : null],
  ])
  const lagsOf = trackSamples(`trend of ${groupId}`, sampledAtMs, [
    [readKey, hasMembers && lag !== null ? Number(lag) : null],
  ])
  return { written: ratesOf(writeKey), consumed: ratesOf(readKey), trend: lagsOf(readKey) }
}
