/** Builds a user's Secret, checks its ownership and computes patches for it. No I/O. */
import { secretKind, typeOf } from '../kube/kinds.ts'
import { type Fields, type Labels, ownerReferenceTo, type Secret } from '../kube/objects.ts'
import { labelValue } from '../model/metadata.ts'
import { userKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import type { KafkaUser } from '../resources/user.ts'
import type { UserOperatorSettings } from '../runtime/settings-users.ts'

/**
 * Annotations on a user's Secret that list the label and annotation keys copied from the KafkaUser, so that only
 * those are removed later.
 */
const GIVEN_LABELS = 'samsa/given-labels'
const GIVEN_ANNOTATIONS = 'samsa/given-annotations'

export function secretNameOf(user: KafkaUser, { secretPrefix }: UserOperatorSettings): string {
  return secretPrefix + user.metadata.name
}

export function isSecretOf(user: KafkaUser, { metadata }: Secret): boolean {
  const isOwned = metadata.ownerReferences?.some(({ uid }) => uid === user.metadata.uid) ?? false
  return isOwned && metadata.labels?.[label.managed] === 'true'
}

/**
 * Whether a User Operator (Samsa's or Strimzi's) created the Secret for a KafkaUser with this name and cluster.
 * This relies on labels, because a Secret restored from a backup has no valid owner reference.
 */
export function isAdoptable(user: KafkaUser, { metadata }: Secret): boolean {
  const { labels = {}, ownerReferences = [] } = metadata
  const hasOtherOwner = ownerReferences.some(({ kind, name, controller }) =>
    kind === userKind.name ? name !== user.metadata.name : controller === true,
  )
  return (
    labels[label.kind] === userKind.name &&
    labels[label.cluster] === user.metadata.labels?.[label.cluster] &&
    !hasOtherOwner
  )
}

export function secretOf(user: KafkaUser, settings: UserOperatorSettings, data: Labels): Secret {
  const { name, namespace, labels: inherited = {} } = user.metadata
  const template = user.spec?.template?.secret?.metadata
  const labels = {
    ...Object.fromEntries(
      Object.entries(inherited).filter(([key]) => !settings.excludedLabels.test(key)),
    ),
    ...template?.labels,
  }
  // Ignore a `force-renew` annotation in the KafkaUser's Secret template, or every reconciliation would issue a new
  // certificate.
  const { [annotation.forceRenew]: _, ...annotations } = template?.annotations ?? {}
  const keysOf = (given: Labels): string => Object.keys(given).sort().join()
  return {
    ...typeOf(secretKind),
    metadata: {
      name: secretNameOf(user, settings),
      namespace,
      labels: {
        'app.kubernetes.io/name': 'strimzi-user-operator',
        'app.kubernetes.io/instance': labelValue(name),
        'app.kubernetes.io/part-of': labelValue(`strimzi-${name}`),
        'app.kubernetes.io/managed-by': 'strimzi-user-operator',
        ...labels,
        [label.kind]: userKind.name,
        [label.managed]: 'true',
      },
      annotations: {
        ...annotations,
        [GIVEN_LABELS]: keysOf(labels),
        [GIVEN_ANNOTATIONS]: keysOf(annotations),
      },
      ownerReferences: [ownerReferenceTo(user)],
    },
    type: 'Opaque',
    data,
  }
}

/**
 * Builds a merge patch that updates the user's Secret, or undefined if it is up to date. The patch applies only if
 * the Secret's resource version is unchanged.
 */
export function secretPatch(wanted: Secret, live: Secret): Fields | undefined {
  const { labels, annotations, resourceVersion, ownerReferences: owners = [] } = live.metadata
  const listed = (name: string): string[] => annotations?.[name]?.split(',') ?? []
  const data = difference(wanted.data, live.data, Object.keys(live.data ?? {}))
  // Remove the `force-renew` annotation in the same write that stores the new certificate, so that it causes only
  // one renewal.
  const fulfilled = 'user.crt' in data ? [annotation.forceRenew] : []
  const metadata = {
    labels: difference(wanted.metadata.labels, labels, listed(GIVEN_LABELS)),
    annotations: difference(wanted.metadata.annotations, annotations, [
      ...listed(GIVEN_ANNOTATIONS),
      ...fulfilled,
    ]),
  }
  const [user] = wanted.metadata.ownerReferences ?? []
  const adoption = owners.some(({ uid }) => uid === user?.uid)
    ? {}
    : { ownerReferences: [...owners.filter(({ kind }) => kind !== userKind.name), user] }
  const isSame = [data, adoption, ...Object.values(metadata)].every(
    (it) => Object.keys(it).length === 0,
  )
  return isSame ? undefined : { metadata: { ...metadata, ...adoption, resourceVersion }, data }
}

function difference(
  wanted: Labels | undefined = {},
  live: Labels | undefined = {},
  removable: readonly string[],
): Fields {
  const gone = removable.filter((key) => Object.hasOwn(live, key) && !Object.hasOwn(wanted, key))
  return Object.fromEntries<string | null>([
    ...gone.map((key) => [key, null] as const),
    ...Object.entries(wanted).filter(([key, value]) => live[key] !== value),
  ])
}
