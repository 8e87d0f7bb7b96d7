/** Lists the topics, groups, ACLs, quotas and users of the source that the target does not get. */
import { type Acl, type Admin, ClientError } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { Flow } from '../flow/flow.ts'
import { isConsumerGroup } from '../offsets/cluster-view.ts'
import type { GroupTranslator } from '../offsets/group-translator.ts'
import type { LeftOut, StatusFilters } from './types.ts'

const KAFKA_TOPICS: ReadonlySet<string> = new Set([
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
])

export async function listLeftOut(
  { policy }: Flow,
  { source, target }: GroupTranslator,
  filters: StatusFilters,
): Promise<readonly LeftOut[]> {
  const leftOut: LeftOut[] = []
  for (const name of [...source.topics!.keys()].sort()) {
    const isOfMirror = policy.isMirrorTopic(name) || policy.isHeartbeatsTopic(name)
    if (KAFKA_TOPICS.has(name) || isOfMirror || policy.cameFrom(name, target.alias)) continue
    if (policy.isInternalTopic(name))
      leftOut.push({ kind: 'topic', name, reason: 'the name is that of an internal topic' })
    else if (!filters.topics(name))
      leftOut.push({ kind: 'topic', name, reason: 'excluded by topics or topics.exclude' })
  }
  for (const group of await source.admin.listGroups()) {
    const name = group.groupId
    if (group.type === 'share')
      leftOut.push({ kind: 'group', name, reason: 'share groups are not mirrored' })
    else if (isConsumerGroup(group) && !filters.groups(name))
      leftOut.push({ kind: 'group', name, reason: 'excluded by groups or groups.exclude' })
  }
  const toRemote = (acl: Acl): Acl =>
    acl.resourceType === 'topic' && acl.resourceName !== '*'
      ? { ...acl, resourceName: policy.remoteTopic(acl.resourceName) }
      : acl
  const missing = await Promise.all([
    listMissing(
      'acl',
      listAcls(source.admin, toRemote),
      listAcls(target.admin, (acl) => acl),
    ),
    listMissing('quota', listQuotas(source.admin), listQuotas(target.admin)),
    listMissing('user', listUsers(source.admin), listUsers(target.admin)),
  ])
  return [...leftOut, ...missing.flat()]
}

async function listMissing(
  kind: LeftOut['kind'],
  onSource: Promise<readonly string[]>,
  onTarget: Promise<readonly string[]>,
): Promise<readonly LeftOut[]> {
  try {
    const [wanted, existing] = await Promise.all([onSource, onTarget])
    const names = [...new Set(wanted).difference(new Set(existing))].sort()
    return names.map((name) => ({ kind, name, reason: 'missing on the target' }))
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    return [{ kind, name: '*', reason: `not compared: ${error.message}` }]
  }
}

async function listAcls(admin: Admin, rename: (acl: Acl) => Acl): Promise<readonly string[]> {
  const acls = await admin.describeAcls({}).catch((error: unknown) => {
    if (error instanceof ClientError && error.errorCode === ErrorCode.SECURITY_DISABLED) return []
    throw error
  })
  return acls
    .map(rename)
    .map(({ host, operation, patternType, permission, principal, resourceName, resourceType }) => {
      const resource = `${resourceType} ${resourceName}${patternType === 'prefixed' ? '*' : ''}`
      return `${permission} ${principal}${host === '*' ? '' : ` from ${host}`} to ${operation} ${resource}`
    })
}

async function listQuotas(admin: Admin): Promise<readonly string[]> {
  return (await admin.describeClientQuotas()).map(({ entity }) =>
    Object.entries(entity)
      .map(([type, name]) => `${type}=${name ?? '<default>'}`)
      .sort()
      .join(),
  )
}

async function listUsers(admin: Admin): Promise<readonly string[]> {
  return (await admin.describeScramCredentials()).map(({ user }) => user)
}
