import type { ListenerCertificates } from '../../security/tls/listener-certificates.ts'
import { section, type MetricsSection } from '../section.ts'

export const certificatesSection: MetricsSection = section<ListenerCertificates>({
  labels: ['listener'],
  labelsOf: ({ use }) => [use.listenerName],
  rows: ({ node }) => node.certificates.filter(({ ends }) => ends.certificate !== undefined),
  families: [
    {
      name: 'samsa_tls_certificate_expiry_timestamp_seconds',
      type: 'gauge',
      help: "Expiry time of the listener's certificate chain, in seconds since the Unix epoch.",
      read: ({ ends }) => ends.expiresMs / 1000,
    },
  ],
})
