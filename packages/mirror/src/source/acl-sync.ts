import { type Acl, type Admin, ClientError, isRetriable } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { failureOf, isUnauthorized, type Sides, splitRequests } from './sides.ts'

const DISABLE = 'or set sync.topic.acls.enabled=false.'

/** Creates the ACLs that remote topics lack, and resolves with warnings. Like Apache's MirrorMaker, deletes none. */
export async function syncAcls({ flow, logger, rules, source, target }: Sides): Promise<string[]> {
  const upstream = await listTopicAcls(source)
  if (upstream instanceof ClientError) {
    if (upstream.errorCode === ErrorCode.SECURITY_DISABLED) return []
    return [
      `cannot read the ACLs of ${flow.source.alias}: ${upstream.message} Allow the mirror's user to Describe the cluster, ${DISABLE}`,
    ]
  }
  const wanted = upstream.flatMap((acl) => rules.remoteAclOf(acl) ?? [])
  if (wanted.length === 0) return []
  const downstream = await listTopicAcls(target)
  const existing = new Set(downstream instanceof ClientError ? [] : downstream.map(idOf))
  // An older target may have stored a network that it never matches, which only creating the rule again reveals.
  const missing = wanted.filter((acl) => !existing.has(idOf(acl)) || acl.host.includes('/'))
  const problems: string[] = []
  let createdCount = 0
  // Without a topic's DENY rules, its ALLOW rules would admit clients that the source rejects.
  const unprotected = new Set<string>()
  const isUnprotected = (name: string): boolean =>
    name === '*' ? unprotected.size > 0 : unprotected.has(name) || unprotected.has('*')
  for (const isDeny of [true, false]) {
    const acls = missing.filter(
      ({ permission, resourceName }) =>
        (permission === 'deny') === isDeny && !isUnprotected(resourceName),
    )
    for (const request of splitRequests(acls, () => 1)) {
      for (const [index, outcome] of (await target.createAcls(request)).entries()) {
        const failure = failureOf(outcome)
        if (failure === undefined) {
          if (!existing.has(idOf(request[index]!))) createdCount++
          continue
        }
        unprotected.add(request[index]!.resourceName)
        problems.push(describeFailure(request[index]!, flow.target.alias, failure))
      }
    }
  }
  if (createdCount > 0) logger.log('info', `created ${createdCount} ACLs on ${flow.target.alias}`)
  return problems
}

async function listTopicAcls(admin: Admin): Promise<readonly Acl[] | ClientError> {
  try {
    return await admin.describeAcls({ resourceType: 'topic', patternType: 'literal' })
  } catch (error) {
    const isRejected = error instanceof ClientError && error.code === 'CLIENT_REFUSED'
    if (!isRejected || isRetriable(error)) throw error
    return error
  }
}

function idOf({ host, operation, permission, principal, resourceName }: Acl): string {
  return JSON.stringify([resourceName, principal, host, operation, permission])
}

/**
 * Builds the warning for an ACL that could not be created. If the cause affects all ACLs, such as a missing authorizer,
 * the text does not name the ACL, so that the identical warnings collapse into one.
 */
function describeFailure(acl: Acl, alias: string, failure: ClientError): string {
  if (failure.errorCode === ErrorCode.SECURITY_DISABLED)
    return `cannot copy ACLs, because ${alias} has no authorizer. Enable one, ${DISABLE}`
  if (isUnauthorized(failure))
    return `not authorized to create ACLs on ${alias}. Allow the mirror's user to Alter the cluster, ${DISABLE}`
  if (acl.permission === 'deny')
    return `cannot create the DENY rule of ${acl.principal} for ${acl.resourceName} on ${alias}, so ALLOW rules that cover this topic are not copied: ${failure.message} Upgrade ${alias} if it is too old for the rule, ${DISABLE}`
  return `cannot create the ACL of ${acl.principal} for ${acl.resourceName} on ${alias}: ${failure.message} Delete it on the source, ${DISABLE}`
}
