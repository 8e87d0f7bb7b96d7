import type { Logger } from '@samsa/base'
import { LOGIN_GROUPS, type MetadataPublisher } from '@samsa/metadata'
import type { StandardAuthorizer } from './standard-authorizer.ts'

const NOT_ENFORCED =
  'the cluster has ACLs, but this node does not enforce them: set authorizer.class.name on all nodes'
const NO_GROUPS =
  'Group: ACLs match no user, because no listener supplies groups: see "samsa docs security/acls#groups"'

/**
 * Passes ACL changes to the authorizer, and warns about ACLs that have no effect. `suppliesGroups` says whether one of
 * this node's own listeners does.
 */
export function aclPublisher(
  authorizer: StandardAuthorizer | undefined,
  suppliesGroups: () => boolean,
  logger: Logger,
): MetadataPublisher {
  let hasWarned = false
  let unmatchedCount = 0
  return {
    name: 'authorizer',
    publish(_delta, { acls, cluster }) {
      if (authorizer === undefined) {
        if (acls.size > 0 && !hasWarned) logger.log('warn', NOT_ENFORCED)
        hasWarned ||= acls.size > 0
        return
      }
      const hasLoginGroups =
        suppliesGroups() ||
        cluster.brokers
          .values()
          .some(({ features }) => features.some(({ name }) => name === LOGIN_GROUPS))
      authorizer.follow(acls, hasLoginGroups)
      const count = hasLoginGroups ? 0 : authorizer.groupAclCount
      if (count > unmatchedCount) logger.log('warn', NO_GROUPS, { groupAcls: count })
      unmatchedCount = count
    },
  }
}
