/** Code shared by the pods of Kafka nodes and of components. */
import type { Container, Fields, Pod } from '../kube/objects.ts'
import type { JvmOptions, Probe, ResourceTemplate } from '../resources/shared.ts'
import { checkPod } from './check-pod.ts'
import { isStrimziImage } from './images.ts'
import { CONTAINER_SECURITY_CONTEXT, POD_SECURITY_CONTEXT } from './pod-defaults.ts'
import type { ModelSettings } from './settings.ts'

export interface Named extends Fields {
  readonly name: string
}

export interface ContainerParts extends Fields {
  readonly name: string
  /** The container image that the custom resource specifies, if any. */
  readonly image: string | undefined
  readonly jvmOptions: JvmOptions | undefined
  readonly env: readonly Named[]
  readonly volumeMounts: readonly Named[]
}

export interface PodParts extends Fields {
  readonly containers: readonly Container[]
  readonly volumes: readonly Named[]
}

export const HEAP_VARIABLE = 'NODE_OPTIONS'

const MEBIBYTE = 2 ** 20
const HEAP_MEBIBYTES_MIN = 64
const TMP_VOLUME = 'strimzi-tmp'

/** Fields that are copied unchanged from the pod template to the pod spec. */
const POD_FIELDS: ReadonlySet<string> = new Set(
  `imagePullSecrets securityContext terminationGracePeriodSeconds affinity tolerations topologySpreadConstraints
  priorityClassName schedulerName hostAliases dnsPolicy dnsConfig enableServiceLinks hostUsers`.split(
    /\s+/,
  ),
)

export const PROBE_FIELDS: readonly string[] = [
  'initialDelaySeconds',
  'timeoutSeconds',
  'periodSeconds',
  'successThreshold',
  'failureThreshold',
]

export function listIn(template: ResourceTemplate | undefined, field: string): readonly Named[] {
  return (template?.[field] ?? []) as readonly Named[]
}

/** Builds a container. The operator's environment variables take precedence over the template's. */
export function containerOf(
  settings: ModelSettings,
  { image, jvmOptions, env, volumeMounts, ...rest }: ContainerParts,
  template: ResourceTemplate | undefined,
): Container {
  const own = [...env, ...heapLimitOf(jvmOptions)]
  const given = listIn(template, 'env').filter(({ name }) => own.every((one) => one.name !== name))
  return {
    ...rest,
    image: image === undefined || isStrimziImage(image, settings) ? settings.image : image,
    imagePullPolicy: settings.imagePullPolicy,
    env: [...own, ...given],
    volumeMounts: [
      ...volumeMounts,
      { name: TMP_VOLUME, mountPath: '/tmp' },
      ...listIn(template, 'volumeMounts'),
    ],
    securityContext: template?.['securityContext'] ?? CONTAINER_SECURITY_CONTEXT,
    // If the container fails, Kubernetes copies the end of its log into the pod's status.
    terminationMessagePolicy: 'FallbackToLogsOnError',
  }
}

/** Returns the value of `-Xmx` in MiB; undefined if it is not set. */
export function parseHeapLimit(jvmOptions: JvmOptions | undefined): number | undefined {
  const [, number, unit] = /^(\d+)([mg]?)$/.exec(jvmOptions?.['-Xmx']?.toLowerCase() ?? '') ?? []
  if (number === undefined) return undefined
  const mebibytes = Number(number) * (unit === 'g' ? 1024 : unit === 'm' ? 1 : 1 / MEBIBYTE)
  return Math.max(Math.floor(mebibytes), HEAP_MEBIBYTES_MIN)
}

function heapLimitOf(jvmOptions: JvmOptions | undefined): Named[] {
  const limit = parseHeapLimit(jvmOptions)
  return limit === undefined
    ? []
    : [{ name: HEAP_VARIABLE, value: `--max-old-space-size=${limit}` }]
}

/** Builds a pod spec, which `addPodDefaults` completes. Throws `InvalidResourceError`. */
export function podSpecOf(
  settings: ModelSettings,
  parts: PodParts,
  template: ResourceTemplate | undefined,
): Pod['spec'] {
  const sizeLimit = template?.['tmpDirSizeLimit'] ?? '5Mi'
  const spec = {
    restartPolicy: 'Always',
    terminationGracePeriodSeconds: 30,
    enableServiceLinks: false,
    imagePullSecrets: settings.imagePullSecrets.map((name) => ({ name })),
    securityContext: POD_SECURITY_CONTEXT,
    ...Object.fromEntries(Object.entries(template ?? {}).filter(([key]) => POD_FIELDS.has(key))),
    ...parts,
    volumes: [
      ...parts.volumes,
      { name: TMP_VOLUME, emptyDir: { medium: 'Memory', sizeLimit } },
      ...listIn(template, 'volumes'),
    ],
  }
  checkPod(spec)
  return spec
}

export function livenessProbe(
  path: string,
  port: number,
  given: Probe | undefined,
  scheme?: 'HTTPS',
): Fields {
  const timing = { initialDelaySeconds: 30, periodSeconds: 10, timeoutSeconds: 5 }
  return { httpGet: { path, port, ...(scheme && { scheme }) }, ...timing, ...timingOf(given) }
}

/**
 * Builds a readiness probe. By default it runs every second with no initial delay, because a rolling restart waits
 * for each pod to become ready.
 */
export function readinessProbe(
  path: string,
  port: number,
  given: Probe | undefined,
  scheme?: 'HTTPS',
): Fields {
  return {
    httpGet: { path, port, ...(scheme && { scheme }) },
    periodSeconds: 1,
    timeoutSeconds: 5,
    ...timingOf(given),
  }
}

function timingOf(probe: Probe | undefined): Probe {
  return Object.fromEntries(
    Object.entries(probe ?? {}).filter(([key]) => PROBE_FIELDS.includes(key)),
  )
}

export function secretVolume(name: string, secretName: string): Named {
  return { name, secret: { secretName } }
}
