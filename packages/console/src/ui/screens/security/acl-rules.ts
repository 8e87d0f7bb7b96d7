import type { AclRow } from '../../../api/security/types.ts'

export interface AclDraft {
  readonly user: string
  readonly preset: 'consume' | 'produce' | 'both' | 'custom'
  readonly name: string
  readonly group: string
  readonly transactionalId: string
  /** This field and the following ones apply only to `custom`. */
  readonly resourceType: 'topic' | 'group' | 'transactionalId' | 'cluster'
  readonly permission: AclRow['permission']
  readonly host: string
  readonly operations: readonly string[]
}

export const emptyDraft: AclDraft = {
  user: '',
  preset: 'consume',
  name: '',
  group: '',
  transactionalId: '',
  resourceType: 'topic',
  permission: 'allow',
  host: '',
  operations: [],
}

const common = ['describe', 'describeConfigs', 'alterConfigs', 'all']

/** The operations that have an effect on each resource type. */
export const operationsOn: Readonly<Record<string, readonly string[]>> = {
  topic: ['read', 'write', 'create', 'delete', 'alter', ...common],
  group: ['read', 'delete', ...common],
  transactionalId: ['write', 'describe', 'twoPhaseCommit', 'all'],
  cluster: ['create', 'alter', 'clusterAction', 'idempotentWrite', ...common],
}

/** The same operations as `kafka-acls --consumer` and `--producer` allow on a topic. */
const presets = {
  consume: ['read', 'describe'],
  produce: ['write', 'describe', 'create'],
  both: ['read', 'write', 'describe', 'create'],
}
const PRINCIPAL = /^[A-Z][A-Za-z]*:/

export const capitalize = (word: string): string => word.slice(0, 1).toUpperCase() + word.slice(1)

/** Whether `samsa acl` can name exactly these ACLs. Other tools can store ACLs that it cannot. */
export function hasCommand({ principal, resourceType, patternType, operations }: AclRow): boolean {
  return (
    PRINCIPAL.test(principal) &&
    (resourceType !== 'cluster' || patternType === 'literal') &&
    operations.every((operation) => operationsOn[resourceType]?.includes(operation))
  )
}

/** Returns no rules while the draft is incomplete. */
export function buildRules(draft: AclDraft): readonly AclRow[] {
  const { preset, resourceType, permission } = draft
  const user = draft.user.trim().replace(/^user:\s+/i, 'User:')
  const allow = (type: string, pattern: string, operations: readonly string[]): AclRow => {
    const [, prefix] = /^(.+)\*$/.exec(pattern.trim()) ?? []
    return {
      principal: PRINCIPAL.test(user) ? user : `User:${user.replace(/^user:/, '')}`,
      permission: 'allow',
      resourceType: type,
      resourceName: type === 'cluster' ? 'kafka-cluster' : (prefix ?? pattern.trim()),
      patternType: type === 'cluster' || prefix === undefined ? 'literal' : 'prefixed',
      host: '*',
      operations: operations.filter((operation) => operationsOn[type]!.includes(operation)),
    }
  }
  const rules: AclRow[] = []
  if (preset === 'custom') {
    const host = draft.host.trim() || '*'
    rules.push({ ...allow(resourceType, draft.name, draft.operations), permission, host })
  } else {
    rules.push(allow('topic', draft.name, presets[preset]))
    if (preset !== 'produce') rules.push(allow('group', draft.group, ['read']))
    if (preset !== 'consume' && draft.transactionalId.trim() !== '')
      rules.push(allow('transactionalId', draft.transactionalId, ['write', 'describe']))
  }
  const isComplete = rules.every((rule) => rule.resourceName !== '' && rule.operations.length > 0)
  return user !== '' && isComplete ? rules : []
}
