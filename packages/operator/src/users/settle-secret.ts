import { createPassword } from '../certificates/password.ts'
import { secretKind } from '../kube/kinds.ts'
import type { Labels, Secret } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import type { KafkaUser } from '../resources/user.ts'
import type { OperatorContext } from '../runtime/context.ts'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import type { UserOperatorSettings } from '../runtime/settings-users.ts'
import type { ClientsAuthority } from './clients-authority.ts'
import { certificateData, scramData } from './credentials.ts'
import { isAdoptable, isSecretOf, secretNameOf, secretOf, secretPatch } from './user-secret.ts'

export interface SecretWork {
  readonly context: OperatorContext
  readonly settings: UserOperatorSettings
  readonly authority: () => Promise<ClientsAuthority>
}

/** Resolves with the user's Secret, where its type has one. Rejects with `RefusedResourceError` or `KubeError`. */
export async function settleSecret(work: SecretWork, user: KafkaUser): Promise<Secret | undefined> {
  const { context, settings } = work
  const name = secretNameOf(user, settings)
  const live = await context.api.get(secretKind, { name, namespace: settings.namespace })
  const isForeign = live !== undefined && !isSecretOf(user, live)
  const type = user.spec?.authentication?.type
  if (type !== 'tls' && type !== 'scram-sha-512') {
    if (live !== undefined && !isForeign) await context.api.delete(secretKind, live.metadata)
    return undefined
  }
  if (isForeign && !isAdoptable(user, live)) {
    throw new RefusedResourceError(
      `The Secret ${name} exists, and its labels or its owner say that it is not this KafkaUser's. It is left as it is. Give the KafkaUser another name, or remove the Secret if nothing needs it.`,
      'ForeignSecret',
    )
  }
  const wanted = secretOf(user, settings, await dataOf(work, user, live))
  // Not an apply: a Secret that somebody has made meanwhile must win.
  if (live === undefined) return context.api.create(secretKind, wanted)
  const patch = secretPatch(wanted, live)
  return patch === undefined ? live : context.api.patch(secretKind, live.metadata, patch)
}

async function dataOf(work: SecretWork, user: KafkaUser, live?: Secret): Promise<Labels> {
  const { context, settings } = work
  const { clock, random } = context
  if (user.spec?.authentication?.type === 'tls') {
    const authority = await work.authority()
    return certificateData({ user, live, authority, settings, random, nowMs: clock.wallMs() })
  }
  const password = (await givenPassword(work, user)) ?? secretText(live, 'password')
  return scramData(user.metadata.name, password || createPassword(random))
}

async function givenPassword(
  { context, settings: { namespace } }: SecretWork,
  { spec }: KafkaUser,
): Promise<string | undefined> {
  const source = spec?.authentication?.password
  if (source === undefined) return undefined
  const path = 'spec.authentication.password.valueFrom.secretKeyRef'
  const { name, key } = source.valueFrom.secretKeyRef ?? {}
  if (!name || !key) throw new RefusedResourceError(`${path} needs a name and a key.`)
  const secret = await context.api.get(secretKind, { name, namespace })
  const password = secretText(secret, key)
  // It would be copied into the user's Secret, and the keys of a cluster make their holder a super user.
  if (password?.includes('PRIVATE KEY-----')) {
    throw new RefusedResourceError(
      `The Secret ${name}, which ${path} names, has a private key in ${key}. Name one that holds a password.`,
    )
  }
  if (password) return password
  const lack = secret === undefined ? 'does not exist' : `has nothing in ${key}`
  throw new RefusedResourceError(
    `The Secret ${name}, which ${path} names, ${lack}. Put the password there.`,
  )
}
