import { canonicalIp } from '@samsa/base'
import type { Acl } from '@samsa/client'
import { flag, type Option, text, texts, type ValuesOf } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'

// An interface would not count as a record of options.
export type AclOptions = {
  readonly topic: Option<readonly string[]>
  readonly group: Option<readonly string[]>
  readonly 'transactional-id': Option<readonly string[]>
  readonly cluster: Option<boolean>
  readonly prefixed: Option<boolean>
  readonly host: Option<string | undefined>
  readonly deny: Option<boolean>
}

export const aclOptions: AclOptions = {
  topic: texts({ short: 't', value: 'NAME', about: "on this topic; '*' for all" }),
  group: texts({ short: 'g', value: 'NAME', about: 'on this group' }),
  'transactional-id': texts({ value: 'NAME', about: 'on this transactional id' }),
  cluster: flag({ about: 'on the cluster' }),
  prefixed: flag({ about: 'on all names that begin with these' }),
  host: text({ value: 'IP', about: 'for clients at this address', without: 'any' }),
  deny: flag({ about: 'forbid it, whatever other ACLs allow' }),
}

type Operation = Acl['operation']

/** Other ACLs can be stored, and decide nothing. */
const operationsOn = {
  topic: [
    'all',
    'read',
    'write',
    'create',
    'delete',
    'alter',
    'describe',
    'describeConfigs',
    'alterConfigs',
  ],
  group: ['all', 'read', 'delete', 'describe', 'describeConfigs', 'alterConfigs'],
  transactionalId: ['all', 'write', 'describe', 'twoPhaseCommit'],
  cluster: [
    'all',
    'create',
    'alter',
    'describe',
    'clusterAction',
    'describeConfigs',
    'alterConfigs',
    'idempotentWrite',
  ],
} satisfies Record<string, readonly Operation[]>

type ResourceType = keyof typeof operationsOn

/** `alice` and `user:alice` are `User:alice`; a subject such as `CN=a:b` has no type either. */
export function principalOf(given: string): string {
  return /^[A-Z][A-Za-z]*:/.test(given) ? given : `User:${given.replace(/^user:/, '')}`
}

/** One for each operation on each resource. Throws `UsageError`. */
export function aclsOf(principal: string, operations: string, given: ValuesOf<AclOptions>): Acl[] {
  const on = (resourceType: ResourceType, names: readonly string[]): Acl[] =>
    names.flatMap((resourceName) =>
      operations.split(',').map((operation): Acl => ({
        principal: principalOf(principal),
        permission: given.deny ? 'deny' : 'allow',
        operation: operationOf(operation, resourceType),
        resourceType,
        resourceName,
        patternType: given.prefixed && resourceType !== 'cluster' ? 'prefixed' : 'literal',
        host: given.host ?? '*',
      })),
    )
  const acls = [
    ...on('topic', given.topic),
    ...on('group', given.group),
    ...on('transactionalId', given['transactional-id']),
    ...on('cluster', given.cluster ? ['kafka-cluster'] : []),
  ]
  if (acls.length > 0) return acls
  throw new UsageError('Say on what: --topic, --group, --transactional-id or --cluster.')
}

/** Brokers store an ACL that can never match; a denial of that kind would protect nothing. Throws `UsageError`. */
export function ensureMatchable({ host, patternType, resourceName }: Acl): void {
  if (host !== '*' && canonicalIp(host) !== host) {
    throw new UsageError(`--host wants an address like 10.0.0.7 or 0:0:0:0:0:0:0:1, got "${host}".`)
  }
  if (resourceName.endsWith('*') && (resourceName !== '*' || patternType === 'prefixed')) {
    throw new UsageError(
      `"${resourceName}" is no pattern: give the beginning with --prefixed, or '*' without it.`,
    )
  }
}

function operationOf(given: string, type: ResourceType): Operation {
  const known: readonly Operation[] = operationsOn[type]
  const wanted = given.replaceAll(/[-_ ]/g, '').toLowerCase()
  const operation = known.find((it) => it.toLowerCase() === wanted)
  if (operation !== undefined) return operation
  throw new UsageError(`A ${type} has no operation "${given}": there are ${known.join(', ')}.`)
}
