const NODE_CLIENT_ID =
  /^(broker-\d+-(fetcher|to-controller|txn|share)\b|(raft|AddPartitionsManager|Persister)-client-\d+$|__remote_log_metadata_client_)/

/** Whether Samsa's or Apache Kafka's nodes use this client ID with each other. Any client can claim one, too. */
export function isNodeClientId(clientId: string | null): boolean {
  return clientId !== null && NODE_CLIENT_ID.test(clientId)
}
