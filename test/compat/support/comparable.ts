import { ZERO_UUID } from '@samsa/base'

/** Names of the fields whose values always differ between two brokers. */
const brokerSpecificFields: ReadonlySet<string> = new Set([
  'clusterId',
  'highWatermark',
  'host',
  'lastCaughtUpTimestamp',
  'lastFetchTimestamp',
  'leaderEpoch',
  'logDir',
  'logEndOffset',
  'port',
  'producerId',
  'replicaDirectoryId',
  'totalBytes',
  'usableBytes',
])

/**
 * Normalizes a response for comparison. Broker-specific fields are reduced to whether they are set. Arrays are
 * sorted, because Apache Kafka often builds them from hash maps.
 */
export function comparable(response: unknown): unknown {
  if (Array.isArray(response)) {
    const items = response.map(comparable)
    return items.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
  }
  if (typeof response === 'bigint') return `${response}n`
  if (typeof response !== 'object' || response === null) return response
  const entries = Object.entries(response).map(([key, value]) => [
    key,
    brokerSpecificFields.has(key) ? presenceOf(value) : comparable(value),
  ])
  return Object.fromEntries(entries) as unknown
}

function presenceOf(value: unknown): string {
  const isAbsent = value === '' || value === ZERO_UUID || (typeof value === 'number' && value < 0)
  return isAbsent ? 'absent' : 'present'
}
