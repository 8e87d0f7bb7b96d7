import type { Authorizer, Principal, Resource } from '@samsa/network'

/** Kafka's name of the one cluster resource. */
export const CLUSTER: Resource = { type: 'cluster', name: 'kafka-cluster' }

export const topicResource = (name: string): Resource => ({ type: 'topic', name })

export const groupResource = (name: string): Resource => ({ type: 'group', name })

/** No `authorizer.class.name`: everything is allowed. */
export const allowEverything: Authorizer = {
  isEnabled: false,
  isReady: true,
  rightsOf: () => undefined,
  allows: () => true,
  allowsAny: () => true,
}

/**
 * Of the requests that a node sends to its own controller. This very object is trusted, not its name, so
 * no login and no Envelope can claim it.
 */
export const THIS_NODE: Principal = { type: 'Node', name: 'self' }

/** For the log of a node that a controller answers with CLUSTER_AUTHORIZATION_FAILED. */
export const LACKS_CLUSTER_ACTION =
  "a controller denies ClusterAction to this node's principal: add it to super.users on all nodes (the controller's log names it)"
