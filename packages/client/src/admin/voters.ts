/** Changes of the metadata quorum's voters (KIP-853), which need `kraft.version` 1. */
import type { Address, Uuid } from '@samsa/base'
import {
  addRaftVoterApi,
  addRaftVoterRequest,
  addRaftVoterRequestListener,
  removeRaftVoterApi,
  removeRaftVoterRequest,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { withRetries } from '../cluster/retry.ts'
import { answered } from './answers.ts'
import { valueOf } from './outcome.ts'

/** As `describeQuorum` tells them of voters and observers. */
export interface VoterKey {
  readonly replicaId: number
  readonly directoryId: Uuid
}

export interface NewVoter extends VoterKey {
  /** Its controller listeners, by their names. */
  readonly listeners: readonly (Address & { readonly name: string })[]
}

export function addRaftVoter(cluster: Cluster, voter: NewVoter): Promise<void> {
  const what = `AddRaftVoter of ${voter.replicaId}`
  const request = addRaftVoterRequest({
    clusterId: null,
    timeoutMs: cluster.settings.requestMsMax,
    voterId: voter.replicaId,
    voterDirectoryId: voter.directoryId,
    listeners: voter.listeners.map((listener) => addRaftVoterRequestListener(listener)),
  })
  return withRetries(what, cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const version = connection.versionOf(addRaftVoterApi)
    const response = await connection.send(addRaftVoterApi, version, request)
    valueOf(answered(what, response, () => undefined))
  })
}

export function removeRaftVoter(cluster: Cluster, voter: VoterKey): Promise<void> {
  const what = `RemoveRaftVoter of ${voter.replicaId}`
  const request = removeRaftVoterRequest({
    clusterId: null,
    voterId: voter.replicaId,
    voterDirectoryId: voter.directoryId,
  })
  return withRetries(what, cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const version = connection.versionOf(removeRaftVoterApi)
    const response = await connection.send(removeRaftVoterApi, version, request)
    valueOf(answered(what, response, () => undefined))
  })
}
