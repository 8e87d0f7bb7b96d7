import { type Admin, ClientError, valueOf } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { ClusterSettings, Gap, OptionalPart } from '../format/manifest.ts'
import { matchesAny } from '../name-patterns.ts'
import { isUnauthorized, unreadable } from './gaps.ts'
import type { BackupOptions } from './options.ts'
import { orAll, pickConfigs } from './read-topics.ts'

/** Whether the cluster does not have the feature, so that there is nothing to back up. */
export const isUnsupported = (error: unknown): boolean =>
  error instanceof ClientError &&
  (error.code === 'CLIENT_UNSUPPORTED' ||
    error.errorCode === ErrorCode.UNSUPPORTED_VERSION ||
    error.errorCode === ErrorCode.SECURITY_DISABLED)

/** Reads the ACLs, quotas, user names and group configs. `groupIds` are the groups whose offsets are in the backup. */
export async function readSettings(
  admin: Admin,
  { skipped = [], groups }: BackupOptions,
  groupIds: readonly string[],
  gaps: Gap[],
): Promise<ClusterSettings> {
  async function read<Item>(
    part: OptionalPart,
    what: string,
    list: () => Promise<readonly Item[]>,
  ): Promise<readonly Item[] | null> {
    try {
      return skipped.includes(part) ? null : await list()
    } catch (error) {
      if (isUnsupported(error)) return []
      if (!(error instanceof ClientError)) throw error
      gaps.push(unreadable(part, what, error))
      return null
    }
  }
  return {
    acls: await read('acls', 'the ACLs', () => admin.describeAcls()),
    quotas: await read('quotas', 'the quotas', () => admin.describeClientQuotas()),
    scramUsers: await read('users', 'the names of the SCRAM users', async () => [
      ...new Set((await admin.describeScramCredentials()).map(({ user }) => user)),
    ]),
    groupConfigs: await read('groups', "the groups' configs", () =>
      readGroupConfigs(admin, orAll(groups), groupIds),
    ),
  }
}

async function readGroupConfigs(
  admin: Admin,
  patterns: readonly string[],
  groupIds: readonly string[],
): Promise<NonNullable<ClusterSettings['groupConfigs']>> {
  // The listing needs an ACL on the cluster, which a team that backs up only its own topics does not have.
  const listed = await admin.listConfigResources('group').catch((error: unknown) => {
    if (isUnauthorized(error)) return groupIds
    throw error
  })
  const names = listed.filter((name) => matchesAny(patterns, name))
  const outcomes = await admin.describeConfigs(names.map((name) => ({ type: 'group', name })))
  return outcomes.flatMap((outcome, index) => {
    const configs = pickConfigs(valueOf(outcome), ({ source }) => source === 'DYNAMIC_GROUP_CONFIG')
    return Object.keys(configs).length === 0 ? [] : [{ groupId: names[index]!, configs }]
  })
}
