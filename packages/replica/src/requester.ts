import type { NodeId, Uuid } from '@samsa/base'
import type { FetchResponse, ProduceResponseTopicPartition } from '@samsa/protocol'
import type { TopicResource } from './partition/hosted-topic.ts'

/** Addresses of leaders that an answer names, each once (KIP-951). */
export type NodeEndpoints = FetchResponse['nodeEndpoints']

export type CurrentLeader = ProduceResponseTopicPartition['currentLeader']

/** The other end of a connection. */
export interface Peer {
  /**
   * Runs once when the peer has hung up or the connection ends, so that what is parked for it finishes
   * now; returns a function that takes the callback back.
   */
  onClose(callback: () => void): () => void
}

/** The client's `consumer_byte_rate`. */
interface FetchQuota {
  /** Bytes of records that a fetch should read at most. */
  fetchBytesMax(): number
  /** Charges the records of an answer; false where they must be withheld. */
  takeFetched(sizeBytes: number): boolean
}

/** Who has sent a Produce or Fetch request, as far as replicas have to know. */
export interface Requester {
  /** Of the request. */
  readonly version: number
  readonly peer: Peer
  /** Undefined where no quota applies. */
  readonly quota: FetchQuota | undefined
  /** The same value for as long as its rights stay the same. */
  readonly rights: unknown
  mayRead(topic: TopicResource): boolean
  /** Whether it may read as a replica does. */
  mayReplicate(): boolean
  /** Null for a broker that has none, is fenced, or lacks the listener that this client uses. */
  rackOf(broker: NodeId): string | null
  /** `release` runs once the response's bytes have left, or the connection has died. */
  onSent(release: () => void): void
  /** The leader of a partition as the metadata has it; its address is added to `endpoints`, once. */
  currentLeaderOf(
    topic: { readonly name: string; readonly id: Uuid },
    partition: number,
    endpoints: NodeEndpoints,
  ): CurrentLeader
}
