import type { TopicName } from '../../support/plain-client.ts'

export const SHARED_PARTITIONS = 100

/** The broker and topics that the chaos tests' misbehaving clients use. */
export interface LoadTarget {
  readonly host: string
  readonly port: number
  /** A topic with a few hundred MB in partition 0. */
  readonly full: TopicName
  /** A topic that stays empty. */
  readonly idle: TopicName
  /** A topic with `SHARED_PARTITIONS` partitions that accepts batches up to the maximum request size. */
  readonly shared: TopicName
}
