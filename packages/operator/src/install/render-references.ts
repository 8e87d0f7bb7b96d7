/** The warnings of `render` about what a resource refers to. In a cluster, the same references make it not ready. */
import { describeMissingClasses, type HasPlugin } from '../connectors/class-references.ts'
import { secretKind } from '../kube/kinds.ts'
import type { Fields, KubeObject } from '../kube/objects.ts'
import { describeMissing, type Reference } from '../model/references.ts'
import { configText } from '../resources/config-text.ts'
import { kafkaKind, userKind } from '../resources/kinds.ts'
import type { KafkaUser } from '../resources/user.ts'
import type { Remark } from './render-cluster.ts'

export interface Referrer {
  /** The resource's location and name for messages. */
  readonly title: string
  readonly namespace: string | undefined
  readonly references: readonly Reference[]
}

const CLUSTER_SECRET = /-((cluster|clients)-ca-cert|trustbundle)$/

export function listUserReferences({ spec }: KafkaUser): Reference[] {
  const { name, key } = spec?.authentication?.password?.valueFrom?.secretKeyRef ?? {}
  return name ? [{ kind: secretKind, name, key, place: 'spec.authentication.password' }] : []
}

/** `rendered` has the objects that the operator creates, whose Secrets have no keys yet. */
export function warnOfMissingObjects(
  referrers: readonly Referrer[],
  manifests: readonly KubeObject[],
  rendered: readonly KubeObject[],
  defaultNamespace: string,
): string[] {
  return referrers.flatMap(({ title, namespace, references }) => {
    if (references.length === 0) return []
    const isBeside = ({ metadata }: KubeObject): boolean =>
      (metadata.namespace || defaultNamespace) === namespace
    return describeMissingObjects(
      references,
      manifests.filter(isBeside),
      rendered.filter(isBeside),
    ).map(
      (problem) =>
        `${title}: warning: ${problem} The resource is not ready unless it exists in namespace ${namespace}.`,
    )
  })
}

function describeMissingObjects(
  references: readonly Reference[],
  manifests: readonly KubeObject[],
  rendered: readonly KubeObject[],
): string[] {
  const isNamedBy =
    ({ kind, name }: Reference) =>
    (object: KubeObject) =>
      object.kind === kind.name && object.metadata.name === name
  const all = [...manifests, ...rendered]
  const hasKafka = manifests.some(({ kind }) => kind === kafkaKind.name)
  const isGenerated = (reference: Reference): boolean =>
    rendered.some(isNamedBy(reference)) ||
    (reference.kind === secretKind &&
      (all.some((object) => createsSecret(object, reference.name)) ||
        (!hasKafka && CLUSTER_SECRET.test(reference.name))))
  return describeMissing(
    references.filter((reference) => !isGenerated(reference)),
    (reference) => manifests.findLast(isNamedBy(reference)),
    'is not in these files',
  )
}

/** Recognizes a KafkaUser, a SealedSecret or ExternalSecret, and cert-manager's Certificate. */
function createsSecret({ kind, metadata, spec }: KubeObject, name: string): boolean {
  if (kind === 'Certificate') return (spec as Fields | undefined)?.['secretName'] === name
  const target = (spec as Fields | undefined)?.['target'] as Fields | undefined
  return (
    (kind === userKind.name || /.Secret$/.test(kind)) &&
    (target?.['name'] ?? metadata.name) === name
  )
}

/** The settings whose class no JavaScript plug-in can replace. */
const JAVA_ONLY_KEY = /(^|\.)(partitioner|replication\.policy|config\.providers\.[^.]+)\.class$/
const BUILT_IN_CLASS = /^\s*($|org\.apache\.kafka\.|io\.strimzi\.kafka\.|\$\{)/

export function warnOfMissingClasses(
  config: Fields | undefined,
  hasPlugin: HasPlugin | undefined,
): Remark[] {
  if (hasPlugin === undefined) return []
  const texts = Object.entries(config ?? {}).map(
    ([key, value]) => [key, configText(value) ?? ''] as const,
  )
  return [
    ...describeMissingClasses(Object.fromEntries(texts), hasPlugin).map((problem) => ({
      message: `${problem} Samsa loads no Java plug-ins, so the resource is not ready unless the workers have a JavaScript plug-in of that name.`,
    })),
    ...texts
      .filter(([key, name]) => JAVA_ONLY_KEY.test(key) && !BUILT_IN_CLASS.test(name))
      .map(([key, name]) => ({
        message: `Class ${name}, referenced in ${key}, is not built in. Samsa loads no Java classes, so remove the setting or use one of Kafka's own classes.`,
      })),
  ]
}

/** The configs of a KafkaConnect's workers, or of a KafkaMirrorMaker2's workers and connectors. */
export function listWorkerConfigs({ spec }: KubeObject): (Fields | undefined)[] {
  const {
    config,
    target,
    mirrors = [],
  } = (spec ?? {}) as {
    readonly config?: Fields
    readonly target?: Fields
    readonly mirrors?: readonly Fields[]
  }
  const sections = [
    target,
    ...mirrors.flatMap((mirror) => [mirror['sourceConnector'], mirror['checkpointConnector']]),
  ]
  return [
    config,
    ...sections.map((section) => (section as Fields | undefined)?.['config'] as Fields | undefined),
  ]
}
