/** Builds the Jobs of backups and restores, which reach a store, and a cluster as a principal of their own. No I/O. */
import { StoreConfigError, storePropertiesOf } from '@samsa/object-store/config'
import { buildFiles, buildPodTemplate } from '../component/build-objects.ts'
import { type Component, configMount } from '../component/component.ts'
import type { Owner } from '../component/owner.ts'
import { serviceAccountKind } from '../kube/kinds.ts'
import type { CronJob, Fields, KubeObject } from '../kube/objects.ts'
import { listPodReferences, type Reference } from '../model/references.ts'
import { desired } from '../model/access.ts'
import { rejectReservedKeys } from '../model/check-names.ts'
import { fileIn, fileProviderProperties } from '../model/config-providers.ts'
import { containerOf, listIn, type Named, secretVolume } from '../model/containers.ts'
import { componentName, metadataOf } from '../model/metadata.ts'
import { bootstrapServiceName, ports, trustBundleName } from '../model/names.ts'
import type { DesiredObject } from '../model/plan.ts'
import { propertiesText } from '../model/properties.ts'
import type { BackupStoreSpec } from '../resources/backup.ts'
import { annotation, label } from '../resources/labels.ts'
import type { Templates } from '../resources/shared.ts'
import type { Warning } from '../runtime/conditions.ts'
import { digestOf } from '../runtime/digest.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { configPathOf } from '../services/service-pods.ts'
import { isStoreVariable, restrictTemplate, type TemplateLimits } from './restrict-template.ts'

export type StoreJobType = 'backup' | 'restore'

const CONFIG_FILE = 'client.properties'
/** The keys that the operator keeps in a namespace. Their names count even before the Secrets exist. */
const KEY_SECRET_NAME =
  /-((cluster|clients)-ca|(cluster-operator|entity-(topic|user)-operator|kafka-exporter|cruise-control|restore-client)-certs)$/
/** The keys that a store's Secret is assumed to have until the operator has read it. */
const USUAL_STORE_KEYS: readonly string[] = [
  'AWS_ACCESS_KEY_ID',
  'AWS_SECRET_ACCESS_KEY',
  'AWS_SESSION_TOKEN',
  'AWS_REGION',
  'AWS_ENDPOINT_URL',
  'AZURE_STORAGE_ACCOUNT',
  'AZURE_STORAGE_KEY',
  'AZURE_STORAGE_SAS_TOKEN',
  'AZURE_STORAGE_CONNECTION_STRING',
  'AZURE_TENANT_ID',
  'AZURE_CLIENT_ID',
  'AZURE_CLIENT_SECRET',
]

const mountOf = (name: string) => ({ name, mountPath: `/etc/samsa-backup/${name}`, readOnly: true })
const certificates = mountOf('client-certs')
const trust = mountOf('cluster-ca-certs')
const credentials = mountOf('store-credentials')
const claim = { name: 'store', mountPath: '/var/lib/samsa-backup' }

export const clientFiles = { certificate: 'client.crt', key: 'client.key' } as const

export const clientSecretName = (owner: Owner, type: StoreJobType): string =>
  `${componentName(owner, type)}-client-certs`

type Flags = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>

/** What is known about the Secrets in a Job's `store` and `template`. */
export interface SecretFacts {
  /** Those that an operator manages. */
  readonly managed: readonly string[]
  /** The keys of the store's Secret; undefined if it has not been read. */
  readonly storeKeys?: readonly string[] | undefined
}

export interface StoreJob {
  readonly store: BackupStoreSpec
  readonly resources: Fields | undefined
  readonly template: Templates | undefined
  readonly type: StoreJobType
  /** The arguments of `samsa` before the store. */
  readonly command: readonly string[]
  readonly flags: Flags
  /** The `Kafka` to connect to. Undefined if the Job only reads the store. */
  readonly cluster: string | undefined
  readonly defaultFolder: string
  readonly retriesMax: number
  /** The ServiceAccount of another resource. By default the owner gets its own. */
  readonly accountName?: string | undefined
  readonly secrets: SecretFacts
}

export interface StoreJobPlan {
  /** The ServiceAccount and the client properties. The claim of a store is the user's, so it is not among them. */
  readonly objects: readonly DesiredObject[]
  readonly jobTemplate: CronJob['spec']['jobTemplate']
  readonly warnings: readonly Warning[]
}

/** How a pod reaches the store. */
interface StoreAccess {
  readonly location: string
  readonly volumes?: readonly Named[]
  readonly mounts?: readonly Named[]
  readonly env?: readonly Named[]
}

/** Returns the name of the owner's `Kafka`. Throws `InvalidResourceError`. */
export function requireCluster({ resource }: Owner): string {
  const cluster = resource.metadata.labels?.[label.cluster]
  if (cluster) return cluster
  throw new InvalidResourceError(
    `Set the label ${label.cluster} to the name of a Kafka in this namespace.`,
  )
}

/** Throws `InvalidResourceError`. */
export function planStoreJob(owner: Owner, job: StoreJob): StoreJobPlan {
  const { type, cluster, store } = job
  const name = componentName(owner, type)
  rejectReservedKeys([job.template], [owner.resource.metadata.labels], `the ${owner.kind}`)
  const isProtected = (secret: string): boolean =>
    KEY_SECRET_NAME.test(secret) || job.secrets.managed.includes(secret)
  if (store.secretName !== undefined && isProtected(store.secretName))
    throw new InvalidResourceError(
      `Secret ${store.secretName} holds credentials that the operator manages. Set spec.store.secretName to a Secret with the store's credentials.`,
    )
  const limits = { isProtected, allowsAwsProfiles: type === 'backup' }
  const { template: allowed, warnings } = restrictTemplate(job.template, limits)
  const component = planComponent(owner, { ...job, template: allowed }, limits)
  const pod = buildPodTemplate(owner, component)
  const labels = { ...pod.metadata.labels, ...(cluster && { [label.backupOf]: cluster }) }
  const template = {
    metadata: { ...pod.metadata, labels },
    spec: { ...pod.spec, serviceAccountName: job.accountName ?? name, restartPolicy: 'Never' },
  }
  const account = metadataOf(owner, type, name, allowed['serviceAccount']?.metadata)
  // The replacement of an evicted pod does not count as a retry.
  const rules = [
    { action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] },
  ]
  return {
    objects: [
      ...(job.accountName === undefined ? [desired(serviceAccountKind, account)] : []),
      ...buildFiles(owner, component),
    ],
    jobTemplate: {
      metadata: {
        labels: metadataOf(owner, type, name).labels,
        annotations: { [annotation.revision]: digestOf(template) },
      },
      spec: { backoffLimit: job.retriesMax, podFailurePolicy: { rules }, template },
    },
    warnings,
  }
}

/** Each pod mounts the current certificate and trust bundle, so a renewal needs no change of a CronJob. */
function planComponent(owner: Owner, job: StoreJob, limits: TemplateLimits): Component {
  const { type, cluster, template } = job
  const { location, volumes = [], mounts = [], env = [] } = planStore(job, limits)
  const connection = cluster === undefined ? undefined : planConnection(owner, type, cluster)
  const flags = { 'command-config': connection && configPathOf(CONFIG_FILE), ...job.flags }
  const container = {
    name: type,
    image: undefined,
    jvmOptions: undefined,
    // Kubernetes replaces `$(NAME)` with a variable, which may be a credential, and `$$` with `$`.
    args: [...job.command, location, ...formatFlags(flags)].map((text) =>
      text.replaceAll('$', () => '$$'),
    ),
    env,
    resources: job.resources,
    volumeMounts: [...(connection ? [configMount, certificates, trust] : []), ...mounts],
  }
  return {
    type,
    replicas: 1,
    containers: [containerOf(owner.settings, container, template?.['container'])],
    ...connection,
    volumes: [...(connection?.volumes ?? []), ...volumes],
    podAnnotations: {},
    needsApiToken: false,
    template,
  }
}

function planConnection(
  owner: Owner,
  type: StoreJobType,
  cluster: string,
): Pick<Component, 'volumes' | 'configFiles'> {
  const properties = propertiesText([
    ...fileProviderProperties,
    [
      'bootstrap.servers',
      `${bootstrapServiceName(cluster)}.${owner.namespace}.svc:${ports.replication}`,
    ],
    ['security.protocol', 'SSL'],
    ['ssl.truststore.type', 'PEM'],
    ['ssl.truststore.location', `${trust.mountPath}/cluster-ca.crt`],
    ['ssl.keystore.type', 'PEM'],
    ['ssl.keystore.certificate.chain', fileIn(certificates.mountPath, clientFiles.certificate)],
    ['ssl.keystore.key', fileIn(certificates.mountPath, clientFiles.key)],
  ])
  return {
    volumes: [
      secretVolume(certificates.name, clientSecretName(owner, type)),
      secretVolume(trust.name, trustBundleName(cluster)),
    ],
    configFiles: { [CONFIG_FILE]: properties },
  }
}

/** After `=`, a value that starts with a dash is not taken for an option. */
function formatFlags(flags: Flags): string[] {
  return Object.entries(flags).flatMap(([name, values = false]) => {
    if (typeof values === 'boolean') return values ? [`--${name}`] : []
    return [values].flat().map((value) => `--${name}=${value}`)
  })
}

function planStore(job: StoreJob, limits: TemplateLimits): StoreAccess {
  const { url, secretName, claimName, folder } = job.store
  if (url !== undefined && claimName === undefined && folder === undefined)
    return planBucket(url, secretName, listStoreVariables(job, limits))
  if (claimName === undefined || url !== undefined || secretName !== undefined)
    throw new InvalidResourceError(
      'In spec.store, set either url with an optional secretName, or claimName with an optional folder.',
    )
  return {
    location: `${claim.mountPath}/${folder ?? job.defaultFolder}`,
    volumes: [{ name: claim.name, persistentVolumeClaim: { claimName } }],
    mounts: [claim],
  }
}

/**
 * `envFrom` would also pass on a key such as NODE_OPTIONS. Keys that the Secret lacks are left out, because the
 * webhooks for workload identity skip a variable that the container already names. The template's variables win.
 */
function listStoreVariables({ secrets, template }: StoreJob, limits: TemplateLimits): string[] {
  const given = listIn(template?.['container'], 'env').map(({ name }) => name)
  return (secrets.storeKeys ?? USUAL_STORE_KEYS)
    .filter((key) => isStoreVariable(key, limits) && !given.includes(key))
    .sort()
}

/** What a Job's pod needs besides `objects` and its certificate. */
export function listJobReferences(
  owner: Owner,
  type: StoreJobType,
  objects: readonly KubeObject[],
): Reference[] {
  return listPodReferences(objects).filter(({ name }) => name !== clientSecretName(owner, type))
}

function planBucket(
  url: string,
  secretName: string | undefined,
  variables: readonly string[],
): StoreAccess {
  // Anything else would be a folder in the pod, which is lost when the run ends.
  if (!/^[a-z][a-z\d]+:\/\//i.test(url))
    throw new InvalidResourceError(
      'spec.store.url must start with s3://, gs:// or az://. For a folder, set spec.store.claimName instead.',
    )
  try {
    storePropertiesOf(url)
  } catch (error) {
    if (!(error instanceof StoreConfigError)) throw error
    throw new InvalidResourceError(`spec.store.url is invalid. ${error.message}`)
  }
  if (secretName === undefined) return { location: url }
  const file = `${credentials.mountPath}/credentials.json`
  const env = /^gc?s:/i.test(url)
    ? [{ name: 'GOOGLE_APPLICATION_CREDENTIALS', value: file }]
    : variables.map((key) => ({
        name: key,
        valueFrom: { secretKeyRef: { name: secretName, key, optional: true } },
      }))
  // The volume also keeps a pod from starting without the Secret, and thus with the credentials of its node.
  return {
    location: url,
    volumes: [secretVolume(credentials.name, secretName)],
    mounts: [credentials],
    env,
  }
}
