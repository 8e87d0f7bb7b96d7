import { type Section, single } from '../section.ts'

export const authorizerSection: Section = single(
  ({ node }) => node.authorizer,
  [
    {
      name: 'samsa_authorizer_acls',
      type: 'gauge',
      help: 'ACLs in force on this node.',
      read: ({ aclCount }) => aclCount,
    },
    {
      name: 'samsa_authorizer_allowed_total',
      type: 'counter',
      help: 'Checks that allowed an operation.',
      read: ({ allowedCount }) => allowedCount,
    },
    {
      name: 'samsa_authorizer_denied_total',
      type: 'counter',
      help: 'Checks that denied an operation, also those that only filter an answer.',
      read: ({ deniedCount }) => deniedCount,
    },
  ],
)
