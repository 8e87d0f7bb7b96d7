/** The client ID that `samsa/testing` itself uses. Injected faults never apply to it. */
export const OWN_CLIENT_ID = 'samsa-testing'

/** The client IDs that nodes use for requests to each other. */
const nodeClientIds = /^(broker-\d+-(fetcher|to-controller|txn)|raft-client-\d+)$/

/**
 * Whether this is a client ID that nodes use with each other. The cluster depends on their requests, so an injected
 * fault affects them only if it names that client ID.
 */
export function isNodeClientId(clientId: string | null): boolean {
  return clientId !== null && nodeClientIds.test(clientId)
}
