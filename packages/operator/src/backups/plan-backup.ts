/** Builds the CronJob of a `KafkaBackup`, with its ServiceAccount and its client properties. No I/O. */
import { StoreConfigError, storePropertiesOf } from '@samsa/object-store/config'
import { buildFiles, buildPodTemplate } from '../component/build-objects.ts'
import { type Component, configMount } from '../component/component.ts'
import type { Owner } from '../component/owner.ts'
import { cronJobKind, serviceAccountKind } from '../kube/kinds.ts'
import type { Fields, Job } from '../kube/objects.ts'
import { desired } from '../model/access.ts'
import { rejectReservedKeys } from '../model/check-names.ts'
import { fileIn, fileProviderProperties } from '../model/config-providers.ts'
import { containerOf, type Named, secretVolume } from '../model/containers.ts'
import { componentName, metadataOf } from '../model/metadata.ts'
import {
  bootstrapServiceName,
  componentSecretName,
  ports,
  trustBundleName,
} from '../model/names.ts'
import type { DesiredObject } from '../model/plan.ts'
import { propertiesText } from '../model/properties.ts'
import type { BackupSpec, BackupStoreSpec, KafkaBackup } from '../resources/backup.ts'
import { annotation, label } from '../resources/labels.ts'
import { digestOf } from '../runtime/digest.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { configPathOf } from '../services/service-pods.ts'

const TYPE = 'backup'
const CONFIG_FILE = 'client.properties'
const CRON_JOB_NAME_LENGTH_MAX = 52

const mountOf = (name: string) => ({ name, mountPath: `/etc/samsa-backup/${name}`, readOnly: true })
const certificates = mountOf('client-certs')
const trust = mountOf('cluster-ca-certs')
const credentials = mountOf('store-credentials')
const claim = { name: 'store', mountPath: '/var/lib/samsa-backup' }

/** How a pod reaches the store. */
interface StoreAccess {
  readonly location: string
  readonly volumes?: readonly Named[]
  readonly mounts?: readonly Named[]
  readonly env?: readonly Named[]
  readonly envFrom?: readonly Fields[]
}

/** Throws `InvalidResourceError`. The claim of a store is the user's, so it is not among the objects. */
export function buildBackupObjects(owner: Owner<KafkaBackup>, isHeld = false): DesiredObject[] {
  const { spec, cluster } = validateBackup(owner)
  const name = componentName(owner, TYPE)
  const component = planComponent(owner, spec, cluster)
  const pod = buildPodTemplate(owner, component)
  const template = {
    metadata: { ...pod.metadata, labels: { ...pod.metadata.labels, [label.backupOf]: cluster } },
    spec: { ...pod.spec, restartPolicy: 'Never' },
  }
  const metadata = metadataOf(owner, TYPE, name)
  const jobTemplate = {
    metadata: {
      labels: metadata.labels,
      annotations: { [annotation.revision]: digestOf(template) },
    },
    spec: {
      // A run with gaps fails, and repeating it at once would hide that. Only an evicted pod is replaced.
      backoffLimit: 0,
      podFailurePolicy: {
        rules: [
          { action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget', status: 'True' }] },
        ],
      },
      template,
    },
  }
  const account = metadataOf(owner, TYPE, name, spec.template?.['serviceAccount']?.metadata)
  return [
    desired(serviceAccountKind, account),
    ...buildFiles(owner, component),
    desired(cronJobKind, metadata, {
      spec: {
        schedule: spec.schedule,
        timeZone: spec.timeZone,
        suspend: isHeld || spec.suspend === true,
        concurrencyPolicy: 'Forbid',
        successfulJobsHistoryLimit: 1,
        jobTemplate,
      },
    }),
  ]
}

/** False for a Job that a user has derived from the CronJob for another command, such as a restore. */
export function isBackupRun({ spec }: Job): boolean {
  const args = spec.template.spec.containers.find(({ name }) => name === TYPE)?.['args']
  return Array.isArray(args) && args[1] === 'create'
}

function validateBackup(owner: Owner<KafkaBackup>): { spec: BackupSpec; cluster: string } {
  const { spec, metadata } = owner.resource
  const cluster = metadata.labels?.[label.cluster]
  if (!cluster)
    throw new InvalidResourceError(
      `Set the label ${label.cluster} to the name of a Kafka in this namespace.`,
    )
  if (spec === undefined) throw new InvalidResourceError('Set spec.schedule and spec.store.')
  const excess = componentName(owner, TYPE).length - CRON_JOB_NAME_LENGTH_MAX
  if (excess > 0)
    throw new InvalidResourceError(
      `The name is too long for a CronJob. Give the KafkaBackup a name of at most ${owner.name.length - excess} characters.`,
    )
  rejectReservedKeys([spec.template], [metadata.labels], 'the KafkaBackup')
  return { spec, cluster }
}

/**
 * A run uses the Cluster Operator's certificate, because adding a principal to `super.users` would restart the nodes.
 * Each pod mounts the current certificate and trust bundle, so a renewal needs no change of the CronJob.
 */
function planComponent(owner: Owner, spec: BackupSpec, cluster: string): Component {
  const { location, volumes = [], mounts = [], env = [], envFrom } = planStore(spec.store, cluster)
  const container = {
    name: TYPE,
    image: undefined,
    jvmOptions: undefined,
    args: buildArguments(spec, location),
    env,
    envFrom,
    resources: spec.resources,
    volumeMounts: [configMount, certificates, trust, ...mounts],
  }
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
    ['ssl.keystore.certificate.chain', fileIn(certificates.mountPath, 'cluster-operator.crt')],
    ['ssl.keystore.key', fileIn(certificates.mountPath, 'cluster-operator.key')],
  ])
  return {
    type: TYPE,
    replicas: 1,
    containers: [containerOf(owner.settings, container, spec.template?.['container'])],
    volumes: [
      secretVolume(certificates.name, componentSecretName(cluster, 'cluster-operator')),
      secretVolume(trust.name, trustBundleName(cluster)),
      ...volumes,
    ],
    podAnnotations: {},
    configFiles: { [CONFIG_FILE]: properties },
    needsApiToken: false,
    template: spec.template,
  }
}

/** The manual's restore reuses the third and fourth arguments: the store and the connection. */
function buildArguments(spec: BackupSpec, location: string): string[] {
  const { topics: topic, exclude, rate, keep, keepFor } = spec
  const given = {
    'command-config': configPathOf(CONFIG_FILE),
    topic,
    exclude,
    rate,
    keep,
    'keep-for': keepFor,
  }
  // After `=`, a value that starts with a dash is not taken for an option.
  const options = Object.entries(given).flatMap(([name, values = []]) =>
    [values].flat().map((value) => `--${name}=${value}`),
  )
  // Kubernetes replaces `$(NAME)` with a variable, which may be a credential, and `$$` with `$`.
  return ['backup', 'create', location, ...options].map((text) => text.replaceAll('$', () => '$$'))
}

function planStore(
  { url, secretName, claimName, folder }: BackupStoreSpec,
  cluster: string,
): StoreAccess {
  if (url !== undefined && claimName === undefined && folder === undefined)
    return planBucket(url, secretName)
  if (claimName === undefined || url !== undefined || secretName !== undefined)
    throw new InvalidResourceError(
      'In spec.store, set either url with an optional secretName, or claimName with an optional folder.',
    )
  return {
    location: `${claim.mountPath}/${folder ?? cluster}`,
    volumes: [{ name: claim.name, persistentVolumeClaim: { claimName } }],
    mounts: [claim],
  }
}

function planBucket(url: string, secretName: string | undefined): StoreAccess {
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
  if (!/^gc?s:/i.test(url)) return { location: url, envFrom: [{ secretRef: { name: secretName } }] }
  return {
    location: url,
    volumes: [secretVolume(credentials.name, secretName)],
    mounts: [credentials],
    env: [
      {
        name: 'GOOGLE_APPLICATION_CREDENTIALS',
        value: `${credentials.mountPath}/credentials.json`,
      },
    ],
  }
}
