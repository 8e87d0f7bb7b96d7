import type { Logger } from '@samsa/base'
import type { MetadataPublisher } from '@samsa/metadata'
import type { StandardAuthorizer } from './standard-authorizer.ts'

const NOT_ENFORCED =
  'the cluster has ACLs, but this node does not enforce them: set authorizer.class.name on all nodes'

/** Passes ACL changes to the authorizer. A node without an authorizer warns once if the cluster has ACLs. */
export function aclPublisher(
  authorizer: StandardAuthorizer | undefined,
  logger: Logger,
): MetadataPublisher {
  let hasWarned = false
  return {
    name: 'authorizer',
    publish(_delta, { acls }) {
      if (authorizer !== undefined) authorizer.follow(acls)
      else if (acls.size > 0 && !hasWarned) {
        hasWarned = true
        logger.log('warn', NOT_ENFORCED)
      }
    },
  }
}
