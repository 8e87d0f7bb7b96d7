/** The replica ID that consumers send. */
export const CONSUMER = -1
/** The replica ID of a broker that is copying to another of its own log directories. */
const FUTURE_LOCAL_REPLICA = -3

/** Whether a fetch with this replica ID reads to the log end offset, beyond the high watermark. */
export function readsToEnd(replicaId: number): boolean {
  return replicaId >= 0 || replicaId === FUTURE_LOCAL_REPLICA
}
