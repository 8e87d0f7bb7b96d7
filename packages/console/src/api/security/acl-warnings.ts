/** Predicts who loses or gains access through a change of ACLs, besides the principal that the change is meant for. */
import type { Acl } from '@samsa/client'
import { ACL_GROUP_PREFIX } from '@samsa/protocol'
import type { AclAction } from './types.ts'

export interface AclSituation {
  readonly existing: readonly Acl[]
  /** The principal that makes the change; undefined if the broker derives it from a token or a certificate. */
  readonly ownPrincipal: string | undefined
  readonly superUsers: readonly string[]
  /** `allow.everyone.if.no.acl.found`; undefined if the broker does not report it. */
  readonly allowsWithoutAcl: boolean | undefined
  /** Whether a listener supplies the groups of its users; undefined if the broker does not say. */
  readonly hasLoginGroups?: boolean | undefined
}

export function isSameAcl(one: Acl, other: Acl): boolean {
  return (Object.keys(one) as (keyof Acl)[]).every((key) => one[key] === other[key])
}

export function listAclWarnings(
  action: AclAction,
  changed: readonly Acl[],
  situation: AclSituation,
): readonly string[] {
  const { existing, allowsWithoutAcl } = situation
  const others =
    action === 'create'
      ? existing
      : existing.filter((acl) => !changed.some((each) => isSameAcl(acl, each)))
  const warnings = changed
    .filter(({ permission }) => permission === (action === 'create' ? 'deny' : 'allow'))
    .flatMap((acl) => warnOfLoss(acl, situation) ?? [])
  for (const { resourceType, resourceName } of action === 'create' ? changed : [])
    if (resourceType === 'topic' && !/^(?:\*|[\w.-]+)$/.test(resourceName))
      warnings.push(
        `No topic can be named "${resourceName}", so this has no effect. Enter one name, or a prefix followed by *.`,
      )
  const isForGroup = changed.some(({ principal }) => principal.startsWith(ACL_GROUP_PREFIX))
  if (action === 'create' && isForGroup && situation.hasLoginGroups !== true)
    warnings.push(
      'The cluster does not report a listener that supplies groups. Without one, a Group: ACL matches no user, so it neither allows nor denies.',
    )
  const uncovered = changed.filter((acl) => !others.some((other) => covers(other, acl)))
  if (allowsWithoutAcl !== false && uncovered.length > 0) {
    const resources = [...new Set(uncovered.map(describeResource))].join(' and ')
    const condition = `${allowsWithoutAcl ? 'Because' : 'If'} allow.everyone.if.no.acl.found is set`
    warnings.push(
      action === 'create'
        ? `This is the first ACL for ${resources}. ${condition}, everyone has access now. Afterwards only super users and those whom an ACL allows will, which can lock out running clients${isSuperUser(situation) ? '' : ' and you'}.`
        : `This is the last ACL for ${resources}. ${condition}, everyone will have full access afterwards.`,
    )
  }
  return [...new Set(warnings)]
}

function isSuperUser({ ownPrincipal, superUsers }: AclSituation): boolean {
  return ownPrincipal !== undefined && superUsers.includes(ownPrincipal)
}

function warnOfLoss(acl: Acl, situation: AclSituation): string | undefined {
  const { ownPrincipal } = situation
  const resource = describeResource(acl)
  const undo =
    acl.resourceType === 'cluster' ? ' Without Alter on the cluster, you cannot undo it.' : ''
  if (acl.principal === 'User:*')
    return `This can lock everyone but super users out of ${resource}.${undo}`
  const isForBrokers =
    acl.resourceType === 'cluster' && ['all', 'clusterAction'].includes(acl.operation)
  if (isForBrokers && !situation.superUsers.includes(acl.principal))
    return `If the brokers log in as ${acl.principal}, this stops replication. If you do, it can lock you out of ${resource}.${undo}`
  if (ownPrincipal === undefined)
    return `If Kafka knows you as ${acl.principal}, this can lock you out of ${resource}.${undo}`
  if (acl.principal !== ownPrincipal || isSuperUser(situation)) return undefined
  return `This can lock you out of ${resource}, because you act as ${ownPrincipal}.${undo}`
}

function isWildcard({ patternType, resourceName }: Acl): boolean {
  return patternType === 'literal' && resourceName === '*'
}

/** Whether `outer` applies to every resource that `inner` applies to. */
function covers(outer: Acl, inner: Acl): boolean {
  if (outer.resourceType !== inner.resourceType) return false
  if (isWildcard(outer) || isWildcard(inner)) return isWildcard(outer)
  return outer.patternType === 'prefixed'
    ? inner.resourceName.startsWith(outer.resourceName)
    : inner.patternType === 'literal' && inner.resourceName === outer.resourceName
}

function describeResource(acl: Acl): string {
  const { patternType, resourceName, resourceType } = acl
  const type = resourceType === 'transactionalId' ? 'transactional ID' : resourceType
  if (type === 'cluster') return 'the cluster'
  if (isWildcard(acl)) return `all ${type}s`
  return `${type}${patternType === 'prefixed' ? 's starting with' : ''} ${resourceName}`
}
