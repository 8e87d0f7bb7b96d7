import type { LoginTally } from '../../security/sasl/login-tally.ts'
import { type Family, section, type Section } from '../section.ts'

function family(name: string, help: string, read: Family<LoginTally>['read']): Family<LoginTally> {
  const type = name.endsWith('_total') ? 'counter' : 'gauge'
  return { name: `kafka_server_socket_server_metrics_${name}`, type, help, read }
}

export const loginsSection: Section = section<LoginTally>({
  labels: ['listener', 'networkProcessor'],
  labelsOf: ({ listenerName }) => [listenerName, '0'],
  rows: ({ node }) => node.logins,
  families: [
    family('successful_authentication_total', 'SASL logins.', (tally) => tally.successCount),
    family(
      'failed_authentication_total',
      'SASL logins that failed.',
      (tally) => tally.failureCount,
    ),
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
