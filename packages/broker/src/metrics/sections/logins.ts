import type { LoginTally } from '../../security/sasl/login-tally.ts'
import { type MetricFamily, section, type MetricsSection } from '../section.ts'

function family<Row>(
  name: string,
  help: string,
  read: MetricFamily<Row>['read'],
): MetricFamily<Row> {
  const type = name.endsWith('_total') ? 'counter' : 'gauge'
  return { name: `kafka_server_socket_server_metrics_${name}`, type, help, read }
}

type Authentications = Pick<LoginTally, 'failureCount' | 'listenerName' | 'successCount'>

export const authenticationsSection: MetricsSection = section<Authentications>({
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
      'Successful SASL logins or, on an SSL listener, TLS handshakes.',
      (row) => row.successCount,
    ),
    family(
      'failed_authentication_total',
      'Failed TLS handshakes and SASL logins.',
      (row) => row.failureCount,
    ),
  ],
})

export const loginsSection: MetricsSection = section<LoginTally>({
  labels: ['listener', 'networkProcessor'],
  labelsOf: ({ listenerName }) => [listenerName, '0'],
  rows: ({ node }) => node.logins,
  families: [
    family(
      'successful_authentication_no_reauth_total',
      'SASL logins of clients that do not support re-authentication.',
      (tally) => tally.withoutLifetimeCount,
    ),
    family(
      'successful_reauthentication_total',
      'Successful SASL re-authentications.',
      (tally) => tally.renewalCount,
    ),
    family(
      'failed_reauthentication_total',
      'Failed SASL re-authentications.',
      (tally) => tally.renewalFailureCount,
    ),
    family(
      'reauthentication_latency_avg',
      'Average SASL re-authentication time since startup, in milliseconds.',
      ({ renewalCount, renewalMsTotal }) => renewalMsTotal / Math.max(1, renewalCount),
    ),
    family(
      'reauthentication_latency_max',
      'Longest SASL re-authentication time since startup, in milliseconds.',
      (tally) => tally.renewalMsMax,
    ),
    family(
      'expired_connections_killed_count',
      'Connections closed for sending a request after their SASL session expired.',
      (tally) => tally.expiredCount,
    ),
  ],
})
