import { ZERO_UUID } from '@samsa/base'

/** Names of the fields whose values always differ between two brokers. */
const own: ReadonlySet<string> = new Set([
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
export function comparable(answer: unknown): unknown {
  if (Array.isArray(answer)) {
    const items = answer.map(comparable)
    return items.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
  }
  if (typeof answer === 'bigint') return `${answer}n`
  if (typeof answer !== 'object' || answer === null) return answer
  const entries = Object.entries(answer).map(([key, value]) => [
    key,
    own.has(key) ? isThere(value) : comparable(value),
  ])
  return Object.fromEntries(entries) as unknown
}

function isThere(value: unknown): string {
  const isAbsent = value === '' || value === ZERO_UUID || (typeof value === 'number' && value < 0)
  return isAbsent ? 'absent' : 'present'
}
