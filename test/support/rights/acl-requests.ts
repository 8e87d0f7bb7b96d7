import { ErrorCode, errorName } from '@samsa/protocol'
import type { JsonObject } from '@samsa/protocol/schema'
import { eventually } from '../eventually.ts'
import { type ResponseOrClosed, CLOSED } from '../schema-client.ts'
import { errorCodesOf, type SecuredServer, valuesOf } from './secured-server.ts'

const principal = 'User:filtered'
const acl = {
  resourceType: 2,
  resourceName: 'foo',
  resourcePatternType: 3,
  principal,
  host: '*',
  operation: 3,
  permissionType: 3,
}
const anyAcl = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: principal,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
}

const stock: JsonObject[] = [
  acl,
  { ...acl, resourceName: '*', operation: 2 },
  { ...acl, resourceName: 'fo', resourcePatternType: 4, permissionType: 2 },
  { ...acl, resourceName: 'foobar', resourcePatternType: 4, host: '10.0.0.1' },
  { ...acl, resourceName: 'group', resourceType: 3 },
]

const each = (fields: readonly string[], codes: readonly number[]): JsonObject[] =>
  fields.flatMap((field) => codes.map((code) => ({ [field]: code })))

const filters: JsonObject[] = [
  {},
  ...each(
    ['resourceTypeFilter', 'patternTypeFilter', 'operation', 'permissionType'],
    [0, 2, 3, 99],
  ),
  ...['foo', 'fo', '*'].flatMap((resourceNameFilter) =>
    [1, 2, 3, 4].map((patternTypeFilter) => ({ resourceNameFilter, patternTypeFilter })),
  ),
  { hostFilter: '*' },
  { hostFilter: '10.0.0.1' },
  { principalFilter: 'User:*' },
]

const creations: JsonObject[] = [
  {},
  ...each(['resourceType', 'resourcePatternType', 'operation', 'permissionType'], [0, 1, 99]),
  { resourcePatternType: 2 },
  { resourceType: 4 },
  { resourceName: '' },
  { principal: 'alice' },
  { principal: 'Group:' },
  { host: '' },
  ...['10.0.0.7/24', '2001:db8::/32', '10.0.0.0/33', '2001:db8::/129', '10.0.0.0/'].map((host) => ({
    host,
  })),
]

/**
 * Sends ACL requests with various filters and invalid ACLs. Returns one line per request: the fields that differ
 * from the base request, and the result.
 */
export async function aclRequests(server: SecuredServer): Promise<string[]> {
  const create = (acls: JsonObject[]): Promise<ResponseOrClosed> =>
    server.asSuperUser('CreateAcls', 3, { creations: acls })
  const describe = (filter: JsonObject): Promise<ResponseOrClosed> =>
    server.asSuperUser('DescribeAcls', 3, { ...anyAcl, ...filter })
  const remove = (filter: JsonObject): Promise<ResponseOrClosed> =>
    server.asSuperUser('DeleteAcls', 3, { filters: [{ ...anyAcl, ...filter }] })
  const lines: string[] = []
  await create([...stock, ...stock])
  await eventually('the broker has the ACLs', async () => valuesOf(await describe({}), /^host$/)[0])
  for (const filter of filters) lines.push(lineOf('DescribeAcls', filter, await describe(filter)))
  for (const filter of filters) {
    lines.push(lineOf('DeleteAcls', filter, await remove(filter)))
    await create(stock)
  }
  for (const change of creations)
    lines.push(lineOf('CreateAcls', change, await create([{ ...acl, ...change }, acl])))
  return lines
}

/** Matches the reason why a network is invalid, which Samsa words differently (docs/differences.md). */
const NETWORK_PROBLEM = /(?<=Invalid CIDR notation '[^']*'): .*/

function lineOf(api: string, fields: JsonObject, response: ResponseOrClosed): string {
  const head = `${api} ${JSON.stringify(fields)}:`
  if (response === CLOSED) return `${head} ${CLOSED}`
  const codes = errorCodesOf(response)
  if (codes.length === 0)
    return [head, 'ok', ...(valuesOf(response, /^resourceName$/) as string[]).sort()].join(' ')
  // Skip the message for UNKNOWN_SERVER_ERROR: Samsa sets one and Apache Kafka does not.
  const messages =
    codes[0] === ErrorCode.UNKNOWN_SERVER_ERROR ? [] : valuesOf(response, /^errorMessage$/)
  return [head, codes.length, errorName(codes[0]!), ...(messages as string[]).slice(0, 1)]
    .join(' ')
    .replace(NETWORK_PROBLEM, '')
}
