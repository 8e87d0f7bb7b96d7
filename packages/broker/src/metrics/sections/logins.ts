import type { LoginTally } from '../../security/sasl/login-tally.ts'
import { type Family, section, type Section } from '../section.ts'

function family<Row>(name: string, help: string, read: Family<Row>['read']): Family<Row> {
  const type = name.endsWith('_total') ? 'counter' : 'gauge'
  return { name: `kafka_server_socket_server_metrics_${name}`, type, help, read }
}

type Authentications = Pick<LoginTally, 'failureCount' | 'listenerName' | 'successCount'>

export const authenticationsSection: Section = section<Authentications>({
  labels: ['listener', 'networkProcessor'],
  labelsOf: ({ listenerName }) => [listenerName, '0'],
  rows: ({ node }) =>
    node.servers
      .flatMap(({ tallies }) => tallies)
      .flatMap(({ handshakes, listenerName }) => {
        const logins = node.logins.find((tally) => tally.listenerName === listenerName)
        const successCount = logins?.successCount ?? handshakes?.completedCount
        const failureCount = (logins?.failureCount ?? 0) + (handshakes?.failedCount ?? 0)
        return successCount === undefined ? [] : [{ listenerName, successCount, failureCount }]
      }),
  families: [
    family(
      'successful_authentication_total',
      'SASL logins; on an SSL listener, TLS handshakes.',
      (row) => row.successCount,
    ),
    family(
      'failed_authentication_total',
      'TLS handshakes and SASL logins that failed.',
      (row) => row.failureCount,
    ),
  ],
})

export const loginsSection: Section = section<LoginTally>({
  labels: ['listener', 'networkProcessor'],
  labelsOf: ({ listenerName }) => [listenerName, '0'],
  rows: ({ node }) => node.logins,
  families: [
    family(
      'successful_authentication_no_reauth_total',
      'Logins of clients too old to renew their sessions.',
      (tally) => tally.withoutLifetimeCount,
    ),
    family(
      'successful_reauthentication_total',
      'SASL sessions that were renewed.',
      (tally) => tally.renewalCount,
    ),
    family(
      'failed_reauthentication_total',
      'Renewals of SASL sessions that failed.',
      (tally) => tally.renewalFailureCount,
    ),
    family(
      'reauthentication_latency_avg',
      'Milliseconds that a renewal took, on average since the start.',
      ({ renewalCount, renewalMsTotal }) => renewalMsTotal / Math.max(1, renewalCount),
    ),
    family(
      'reauthentication_latency_max',
      'Milliseconds that the slowest renewal since the start took.',
      (tally) => tally.renewalMsMax,
    ),
    family(
      'expired_connections_killed_count',
      'Connections closed for a request after the end of their SASL session.',
      (tally) => tally.expiredCount,
    ),
  ],
})
