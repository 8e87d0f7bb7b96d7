import { brokerHandlers, controllerHandlers } from '@samsa/broker'
import { errorName } from '@samsa/protocol'
import type { JsonObject } from '@samsa/protocol/schema'
import { type ResponseOrClosed, CLOSED } from '../schema-client.ts'
import { filledRequest, inVersion, type Names } from '../versions/requests.ts'
import { ABSENT, KNOWN, type Row, rows, SHARE_MEMBERS } from './rows.table.ts'
import { errorCodesOf, type ListenerType, type SecuredServer, valuesOf } from './secured-server.ts'
import { users } from './users.ts'

/** Every API that Samsa serves, with the type of listener that serves it. */
export const servedApis: readonly {
  role: ListenerType
  api: string
  versions: readonly [number, number]
}[] = [
  ...brokerHandlers.map(({ api, versions }) => ({
    role: 'broker' as const,
    api: api.name,
    versions,
  })),
  ...controllerHandlers.map(({ api, versions }) => ({
    role: 'controller' as const,
    api: api.name,
    versions,
  })),
]

export const isRowOf = (row: Row, { api, role }: { api: string; role: ListenerType }): boolean =>
  row.api === api && (row.only ?? role) === role

const FRESH = 'fresh'
const NO_OPERATIONS = -(2 ** 31)

/**
 * Sends each test request as every test user, in the newest version, to each listener type that serves it. For each
 * request, the output lists the result for the user without ACLs, then the users that got a different result. The
 * user without ACLs also sends the oldest version, which is listed if its result differs.
 */
export async function authorizationMatrix(server: SecuredServer): Promise<string[]> {
  const known = await server.prepare()
  const lines: string[] = []
  let fresh: Names | undefined
  for (const row of rows) {
    for (const target of row.targets ?? ['known']) {
      const blocks: { role: ListenerType; text: string }[] = []
      for (const { role, versions } of servedApis.filter((served) => isRowOf(row, served))) {
        const newest = row.versionMax ?? versions[1]
        const cell = async (user: string, version: number = newest): Promise<string> => {
          const names =
            target === 'fresh'
              ? (fresh ??= await server.createTopic(FRESH))
              : { known, absent: ABSENT }[target]
          const request = requestOf(row, version, names)
          if (row.isInShareSession === true) await openShareSession(server, user, request)
          const summary = summaryOf(await server.as(user, role, row.api, version, request))
          if (target === 'fresh' && summary.startsWith('ok')) fresh = undefined
          return summary
        }
        const cells =
          target === 'fresh'
            ? await Array.fromAsync(users, (user) => cell(user))
            : await Promise.all(users.map((user) => cell(user)))
        const oldest = row.versionMin ?? versions[0]
        const old = await cell('none', oldest)
        blocks.push({
          role,
          text: blockOf(cells) + (old === cells[0] ? '' : `\n  ${old}: none, in v${oldest}`),
        })
      }
      const title = [row.api, row.label, row.targets && target].filter(Boolean).join(', ')
      for (const [text, same] of Map.groupBy(blocks, (block) => block.text)) {
        lines.push(`${title} (${same.map(({ role }) => role).join(', ')}): ${text}`)
      }
    }
  }
  return lines
}

/** Opens a share session for the request, and gives the request a member ID that no other user has. */
async function openShareSession(
  server: SecuredServer,
  user: string,
  request: JsonObject,
): Promise<void> {
  const memberId = `member-${users.indexOf(user)}`
  await server.as(user, 'broker', 'ShareFetch', 1, { groupId: SHARE_MEMBERS, memberId })
  request['memberId'] = memberId
}

function blockOf(cells: readonly string[]): string {
  const [, ...others] = Map.groupBy(users, (_, index) => cells[index]!)
  return [cells[0], ...others.map(([cell, same]) => `  ${cell}: ${same.join(' ')}`)].join('\n')
}

/**
 * Summarizes a response: its errors, its authorized operations, whether it names an existing resource, and whether a
 * streams group's status denies the creation of internal topics.
 */
function summaryOf(response: ResponseOrClosed): string {
  if (response === CLOSED) return CLOSED
  const errors = errorCodesOf(response).map(errorName).join(' ')
  const operations = valuesOf(response, /authorizedOperations$/i)
    .map(Number)
    .filter((bits) => bits !== NO_OPERATIONS)
  const isNamed = valuesOf(response, /(name|^topic|^groupId|^transactionalId)$/i).some(
    (name) => name === KNOWN || name === FRESH,
  )
  const deniesCreation = valuesOf(response, /^statusDetail$/).some((detail) =>
    (detail as string).includes('Unauthorized to CREATE'),
  )
  return [
    errors || 'ok',
    ...operations.map((bits) => `operations=${bits}`),
    ...(isNamed ? ['named'] : []),
    ...(deniesCreation ? ['creation denied'] : []),
  ].join(' ')
}

function requestOf({ api, fields }: Row, version: number, names: Names): JsonObject {
  const request = { ...filledRequest(api, version, names), ...fields?.(names) }
  return inVersion(api, version, request)
}
