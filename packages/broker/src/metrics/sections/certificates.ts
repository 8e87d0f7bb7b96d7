import type { ListenerCertificates } from '../../security/tls/listener-certificates.ts'
import { section, type Section } from '../section.ts'

export const certificatesSection: Section = section<ListenerCertificates>({
  labels: ['listener'],
  labelsOf: ({ use }) => [use.listenerName],
  rows: ({ node }) => node.certificates.filter(({ ends }) => ends.certificate !== undefined),
  families: [
    {
      name: 'samsa_tls_certificate_expiry_timestamp_seconds',
      type: 'gauge',
      help: "When the first certificate of the node's chain for a listener expires.",
      read: ({ ends }) => ends.expiresMs / 1000,
    },
  ],
})
