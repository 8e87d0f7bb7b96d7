import type { Logger } from '@samsa/base'
import type { MetadataPublisher } from '@samsa/metadata'
import type { StandardAuthorizer } from './standard-authorizer.ts'

const NOT_ENFORCED =
  'the cluster has ACLs, but this node allows everything: set authorizer.class.name on all nodes'

/** Hands the ACLs to the authorizer. A node without one warns once if there are any. */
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
