import type { Authorizer, Resource } from '@samsa/network'

/** Kafka's name of the one cluster resource. */
export const CLUSTER: Resource = { type: 'cluster', name: 'kafka-cluster' }

export const topicResource = (name: string): Resource => ({ type: 'topic', name })

export const groupResource = (name: string): Resource => ({ type: 'group', name })

/** No `authorizer.class.name`: everything is allowed. */
export const allowEverything: Authorizer = {
  isEnabled: false,
  allows: () => true,
  allowsAny: () => true,
}
