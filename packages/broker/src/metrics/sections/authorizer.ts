import { type MetricsSection, unlabeledSection } from '../section.ts'

export const authorizerSection: MetricsSection = unlabeledSection(
  ({ node }) => node.authorizer,
  [
    {
      name: 'samsa_authorizer_acls',
      type: 'gauge',
      help: 'ACLs loaded on this node.',
      read: ({ aclCount }) => aclCount,
    },
    {
      name: 'samsa_authorizer_allowed_total',
      type: 'counter',
      help: 'Authorization checks that allowed an operation.',
      read: ({ allowedCount }) => allowedCount,
    },
    {
      name: 'samsa_authorizer_denied_total',
      type: 'counter',
      help: 'Authorization checks that denied an operation, including checks that only filter a response.',
      read: ({ deniedCount }) => deniedCount,
    },
  ],
)
