import { type Acl, type Admin, ClientError } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { Operation, OperationContext } from '../frame/operation.ts'
import { orUnknown } from '../frame/or-unknown.ts'
import { createMatcher, pageFields, takePage } from '../frame/paging.ts'
import { object } from '../frame/shape.ts'
import type { PageQuery } from '../frame/types.ts'
import { CACHE_MS } from '../frame/user-clients.ts'
import type { AclRow, QuotaRow, SecurityContract } from './types.ts'

const USER_PREFIX = 'User:'

export const listAcls: Operation<SecurityContract['acls.list']> = {
  kind: 'read',
  input: object<PageQuery<'principal' | 'resource'>>(pageFields('principal', 'resource')),
  async run(input, { kafka }) {
    const acls = await kafka.cached('acls', CACHE_MS, () => readAcls(kafka.admin))
    const rows = new Map<string, AclRow>()
    for (const { operation, ...acl } of acls ?? []) {
      const key = JSON.stringify(acl)
      rows.set(key, {
        ...acl,
        operations: [...(rows.get(key)?.operations ?? []), operation].sort(),
      })
    }
    const words = (input.search ?? '')
      .split(/\s+/)
      .map((word) => ({ word, matches: createMatcher(word) }))
    // A search for a topic's name also finds the prefixed ACLs that apply to it.
    const found = [...rows.values()].filter((row) =>
      words.every(
        ({ word, matches }) =>
          matches(Object.values(row).join(' ')) ||
          (row.patternType === 'prefixed' && word.startsWith(row.resourceName)),
      ),
    )
    const page = takePage(found, input, ({ principal, resourceName, resourceType }) =>
      input.sort === 'resource'
        ? `${resourceType} ${resourceName} ${principal}`
        : `${principal} ${resourceType} ${resourceName}`,
    )
    return { ...page, isEnabled: acls !== undefined }
  },
}

export const listUsers: Operation<SecurityContract['users.list']> = {
  kind: 'read',
  input: object<PageQuery<'name'>>(pageFields('name')),
  async run(input, { kafka, service }) {
    const { admin } = kafka
    const { clock } = service.doors
    const [credentials, acls, quotas] = await Promise.all([
      admin.describeScramCredentials(),
      orUnknown(
        clock,
        kafka.cached('acls', CACHE_MS, () => readAcls(admin)),
      ),
      orUnknown(clock, admin.describeClientQuotas()),
    ])
    const credentialsByUser = Map.groupBy(credentials, ({ user }) => user)
    const userAcls = (acls ?? []).filter(({ principal }) => principal.startsWith(USER_PREFIX))
    const aclsByUser = Map.groupBy(userAcls, ({ principal }) => principal.slice(USER_PREFIX.length))
    aclsByUser.delete('*')
    const limited = new Set(quotas?.flatMap(({ entity }) => entity.user ?? []))
    const names = new Set([...credentialsByUser.keys(), ...aclsByUser.keys(), ...limited])
    const rows = [...names].filter(createMatcher(input.search)).map((name) => ({
      name,
      mechanisms: (credentialsByUser.get(name) ?? []).map(({ mechanism }) => mechanism).sort(),
      iterations: Math.max(4096, ...(credentialsByUser.get(name) ?? []).map((it) => it.iterations)),
      isOwn: name === findOwnName({ kafka }),
      aclCount: acls === undefined ? null : (aclsByUser.get(name)?.length ?? 0),
      hasQuota: quotas === undefined ? null : limited.has(name),
    }))
    return takePage(rows, input, ({ name }) => name.toLowerCase())
  },
}

export const listQuotas: Operation<SecurityContract['quotas.list']> = {
  kind: 'read',
  input: object<PageQuery<'entity'>>(pageFields('entity')),
  async run(input, { kafka }) {
    const rows = (await kafka.admin.describeClientQuotas()).map(({ entity, quotas }): QuotaRow => ({
      entity: (['user', 'client-id', 'ip'] as const).flatMap((type) => {
        const name = entity[type]
        return name === undefined ? [] : { type, name }
      }),
      quotas,
    }))
    const textOf = ({ entity }: QuotaRow): string =>
      entity.map(({ type, name }) => `${type} ${name ?? 'default'}`).join(' ')
    const matches = createMatcher(input.search)
    return takePage(
      rows.filter((row) => matches(textOf(row))),
      input,
      textOf,
    )
  },
}

/** Resolves with undefined if the cluster has no authorizer. */
async function readAcls(admin: Admin): Promise<readonly Acl[] | undefined> {
  try {
    return await admin.describeAcls()
  } catch (error) {
    if (error instanceof ClientError && error.errorCode === ErrorCode.SECURITY_DISABLED)
      return undefined
    throw error
  }
}

/** Returns the viewer's user name in Kafka; undefined if the broker may derive it from a token or a certificate. */
export function findOwnName({ kafka }: Pick<OperationContext, 'kafka'>): string | undefined {
  const { login, tls } = kafka.options.admin.security ?? {}
  return login === undefined && tls === undefined ? 'ANONYMOUS' : login?.username
}
