import { forEachLimited } from '@samsa/base'
import { hasStatus, httpStatus } from '../kube/kube-error.ts'
import { secretText } from '../kube/secret-data.ts'
import { userKind } from '../resources/kinds.ts'
import type { KafkaUser } from '../resources/user.ts'
import { isPaused } from '../runtime/conditions.ts'
import { BATCH_CONCURRENCY_MAX, type OperatorContext } from '../runtime/context.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { UserOperatorSettings } from '../runtime/settings-users.ts'
import { writeStatus } from '../runtime/write-status.ts'
import { type Access, accessOf, noAccess } from './access.ts'
import { type ClientsCa, readClientsCa } from './clients-ca.ts'
import type { KafkaUsers, LiveUsers } from './kafka-users.ts'
import { reconcileSecret } from './reconcile-secret.ts'
import { statusOf } from './user-status.ts'

/** State shared by all reconciliations of one User Operator. */
export interface UserWork {
  readonly context: OperatorContext
  readonly settings: UserOperatorSettings
  readonly kafka: KafkaUsers
  /** Returns the cached KafkaUser; undefined if it does not exist or is being deleted. */
  readonly resourceOf: (name: string) => KafkaUser | undefined
}

const NO_AUTHORIZER =
  'spec.authorization has ACLs, but the cluster has no authorizer to enforce them. Set spec.kafka.authorization.type: simple in the Kafka, or remove the ACLs. A standalone User Operator also needs STRIMZI_ACLS_ADMIN_API_SUPPORTED=true.'

/**
 * Reconciles several Kafka users by name, including those whose KafkaUser is gone. Returns the first error for each
 * user that failed. Secrets are written before Kafka is changed, so that Kafka never has a credential whose
 * password is not stored.
 */
export async function reconcileUsers(
  work: UserWork,
  names: readonly string[],
): Promise<ReadonlyMap<string, Error>> {
  const { context, settings } = work
  const users = names.flatMap((name) => work.resourceOf(name) ?? [])
  const orphans = names.filter((name) => work.resourceOf(name) === undefined)
  const failures = new Map<string, Error>()
  const fail = (name: string, error: unknown): void => {
    if (failures.has(name)) return
    const failure = error instanceof Error ? error : new Error(String(error))
    failures.set(name, failure)
    if (failure instanceof InvalidResourceError || hasStatus(error, httpStatus.conflict)) return
    context.logger.log('warn', 'reconciliation failed', { user: name, reason: failure.message })
  }
  const forEachUser = (act: (user: KafkaUser, name: string) => Promise<void>) =>
    forEachLimited(users, BATCH_CONCURRENCY_MAX, (user) => {
      const { name } = user.metadata
      return act(user, name).catch((error: unknown) => fail(name, error))
    })

  let read: Promise<ClientsCa> | undefined
  const ca = () => (read ??= readClientsCa(context.api, settings.ca))
  const wanted = new Map<string, Access>()
  const secrets = new Map<string, string>()
  await forEachUser(async (user, name) => {
    if (isPaused(user)) return
    const access = accessOf(user)
    // Note the desired ACLs and quotas before writing the Secret, so that revoked permissions are removed even if
    // that write fails.
    wanted.set(name, access)
    const secret = await reconcileSecret({ context, settings, ca }, user)
    if (secret !== undefined) secrets.set(name, secret.metadata.name)
    wanted.set(name, { ...access, password: secretText(secret, 'password') ?? null })
  })

  try {
    for (const [name, error] of await converge(work, wanted, orphans)) fail(name, error)
  } catch (error) {
    for (const name of [...wanted.keys(), ...orphans]) fail(name, error)
  }

  await forEachUser(async (user, name) => {
    const status = statusOf(user, secrets.get(name), failures.get(name))
    if (status !== undefined) await writeStatus(context, userKind, user, status)
  })
  return failures
}

async function converge(
  work: UserWork,
  wanted: ReadonlyMap<string, Access>,
  orphans: readonly string[],
): Promise<ReadonlyMap<string, Error>> {
  if (wanted.size + orphans.length === 0) return new Map()
  const live = await work.kafka.describe()
  const gone = await confirmedGone(work, removable(work.settings, live, orphans))
  const all = new Map([...wanted, ...gone.map((name) => [name, noAccess(name)] as const)])
  const unenforced = [...wanted].filter(([, { acls }]) => acls.length > 0 && !live.hasAuthorizer)
  return new Map<string, Error>([
    ...unenforced.map(([name]) => [name, new InvalidResourceError(NO_AUTHORIZER)] as const),
    ...(await work.kafka.converge(all, live)),
  ])
}

/**
 * Selects the Kafka users to clean up, among names that have no KafkaUser resource. A user is selected if it has
 * ACLs, quotas or credentials in Kafka and is not exempt from removal.
 */
export function removable(
  { ignoredUsers, ownUser }: UserOperatorSettings,
  live: LiveUsers,
  names: readonly string[],
): string[] {
  const isIgnored = (name: string): boolean =>
    name === ownUser || [name, `CN=${name}`].some((username) => ignoredUsers?.test(username))
  return names.filter((name) => live.byName.has(name) && !isIgnored(name))
}

/**
 * Returns the user names whose KafkaUser the Kubernetes API server confirms is gone. This double check is needed
 * because removing a user from Kafka locks out its applications.
 */
async function confirmedGone(
  { context, settings: { namespace, labels } }: UserWork,
  names: readonly string[],
): Promise<string[]> {
  if (names.length === 0) return []
  const { items } = await context.api.list(userKind, { namespace, labels })
  const living = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined)
  const present = new Set(living.map(({ metadata }) => metadata.name))
  return names.filter((name) => !present.has(name))
}
