import {
  deleteGroupsApi,
  deleteGroupsRequest,
  ErrorCode,
  listGroupsApi,
  listGroupsRequest,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { withRetries } from '../cluster/retry.ts'
import { toOutcome, matchByName, outcomesByName } from './response-parts.ts'
import { sendToBrokers, type BatchOperation } from './send-to-brokers.ts'
import { fetchMetadata } from './metadata.ts'
import { type Outcomes, valueOf } from './outcome.ts'
import { atBrokers, atCoordinators } from './routing.ts'

export interface GroupListing {
  readonly groupId: string
  /** `classic`, `consumer`, `share` or `streams`; empty if the broker supports only classic groups. */
  readonly type: string
  /** The group's state, such as `Stable` or `Empty`; empty from brokers before Kafka 2.6. */
  readonly state: string
  /** `consumer` for consumers; other users of classic groups have their own, such as `connect`. */
  readonly protocolType: string
}

export interface GroupFilter {
  readonly states?: readonly string[]
  readonly types?: readonly string[]
}

const ROUNDS_MAX = 3

/** Lists the groups of all brokers, sorted by ID. Rejects if any broker fails, because its groups would be missing. */
export async function listGroups(
  cluster: Cluster,
  filter: GroupFilter = {},
): Promise<readonly GroupListing[]> {
  for (let round = 1; ; round++) {
    await withRetries('Metadata', cluster.settings, () => fetchMetadata(cluster, []))
    const brokers = [...cluster.metadata.brokers.keys()]
    const outcomes = await sendToBrokers(cluster, listGroupsOperation(cluster, filter), brokers)
    const hasGone = outcomes.some(
      (it) => !it.ok && it.failure.errorCode === ErrorCode.BROKER_NOT_AVAILABLE,
    )
    // A broker has left the cluster. Its groups may have moved to a broker that already responded, so query all
    // brokers again.
    if (hasGone && round < ROUNDS_MAX) continue
    const listings = outcomes.flatMap((outcome) => valueOf(outcome))
    return listings.sort((one, other) => (one.groupId < other.groupId ? -1 : 1))
  }
}

function listGroupsOperation(
  cluster: Cluster,
  { states = [], types = [] }: GroupFilter,
): BatchOperation<number, readonly GroupListing[]> {
  return {
    what: 'ListGroups',
    locate: atBrokers(cluster, (nodeId) => nodeId),
    send: async (connection) => {
      const version = connection.versionOf(listGroupsApi)
      const request = listGroupsRequest({
        statesFilter: [...states],
        typesFilter: version >= 5 ? [...types] : [],
      })
      const response = await connection.send(listGroupsApi, version, request)
      const listings = (): readonly GroupListing[] =>
        response.groups.map(({ groupId, groupType, groupState, protocolType }) => ({
          groupId,
          type: groupType,
          state: groupState,
          protocolType,
        }))
      return [toOutcome('ListGroups', response, listings)]
    },
  }
}

/** Deletes groups and their offsets. A group with members fails with NON_EMPTY_GROUP. */
export async function deleteGroups(
  cluster: Cluster,
  groupIds: readonly string[],
): Promise<Outcomes<void>> {
  const outcomes = await sendToBrokers<string, void>(
    cluster,
    {
      what: 'DeleteGroups',
      locate: atCoordinators(cluster, (groupId) => groupId),
      send: async (connection, requested) => {
        const version = connection.versionOf(deleteGroupsApi)
        const request = deleteGroupsRequest({ groupsNames: [...requested] })
        const { results } = await connection.send(deleteGroupsApi, version, request)
        return matchByName(
          'DeleteGroups',
          requested,
          results,
          ({ groupId }) => groupId,
          () => undefined,
        )
      },
    },
    groupIds,
  )
  return outcomesByName(groupIds, outcomes)
}
