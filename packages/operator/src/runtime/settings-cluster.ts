import { defaultModelSettings, type ModelSettings } from '../model/settings.ts'
import type { LeaseSettings } from './lease.ts'
import { SettingsError } from './settings-error.ts'
import { isNamespaceName, readResyncMs, type EnvironmentReader } from './settings.ts'

/** Where the operator process is running. */
export interface ProcessLocation {
  /** The default namespace, from the service account or the kubeconfig context. */
  readonly namespace: string
  readonly isInPod: boolean
  /** A name that is unique among running operators; in a pod, the pod's name. */
  readonly name: string
}

export interface ClusterOperatorSettings {
  /** The watched namespaces; an undefined entry means all namespaces. */
  readonly namespaces: readonly (string | undefined)[]
  readonly resourceSelector: string | undefined
  readonly resyncMs: number
  readonly operationMsMax: number
  readonly identity: string
  /** If true, the operator only keeps existing StrimziPodSets running and changes nothing else. */
  readonly runsPodSetsOnly: boolean
  /** The image for Kafka nodes; undefined to use the operator's own image. */
  readonly image: string | undefined
  readonly model: Omit<ModelSettings, 'image'>
  /** Leader election settings; undefined if it is disabled. */
  readonly lease: LeaseSettings | undefined
}

/** Reads the settings from the environment variables of Strimzi's Cluster Operator. Throws `SettingsError`. */
export function readClusterSettings(
  variables: EnvironmentReader,
  here: ProcessLocation,
): ClusterOperatorSettings {
  const identity = variables.text('STRIMZI_LEADER_ELECTION_IDENTITY') ?? here.name
  const model = readModel(variables, here)
  const elects = variables.flag('STRIMZI_LEADER_ELECTION_ENABLED', false)
  const home = model.operatorNamespace ?? here.namespace
  return {
    namespaces: readNamespaces(variables, home),
    resourceSelector: variables.selector('STRIMZI_CUSTOM_RESOURCE_SELECTOR'),
    resyncMs: readResyncMs(variables),
    operationMsMax: variables.milliseconds('STRIMZI_OPERATION_TIMEOUT_MS', 300_000),
    identity,
    runsPodSetsOnly: variables.flag('STRIMZI_POD_SET_RECONCILIATION_ONLY', false),
    image: variables.text('SAMSA_IMAGE'),
    model,
    lease: elects ? readLease(variables, identity, home) : undefined,
  }
}

function readNamespaces(
  variables: EnvironmentReader,
  home: string,
): readonly (string | undefined)[] {
  const names = variables.list('STRIMZI_NAMESPACE')
  if (names.length === 0) return [home]
  if (names.length === 1 && names[0] === '*') return [undefined]
  if (names.every(isNamespaceName)) return names
  return variables.reject('STRIMZI_NAMESPACE', 'a comma-separated list of namespaces, or only *')
}

function readModel(
  variables: EnvironmentReader,
  here: ProcessLocation,
): Omit<ModelSettings, 'image'> {
  const { image: _, ...defaults } = defaultModelSettings('')
  const pullPolicies = ['Always', 'IfNotPresent', 'Never']
  return {
    ...defaults,
    imagePullPolicy: variables.choice('STRIMZI_IMAGE_PULL_POLICY', pullPolicies),
    imagePullSecrets: variables.list('STRIMZI_IMAGE_PULL_SECRETS'),
    operatorNamespace:
      variables.namespace('STRIMZI_OPERATOR_NAMESPACE') ??
      (here.isInPod ? here.namespace : undefined),
    operatorNamespaceLabels: variables.labels('STRIMZI_OPERATOR_NAMESPACE_LABELS'),
    dnsDomain: variables.text('KUBERNETES_SERVICE_DNS_DOMAIN') ?? defaults.dnsDomain,
    generatesNetworkPolicies: variables.flag(
      'STRIMZI_NETWORK_POLICY_GENERATION',
      defaults.generatesNetworkPolicies,
    ),
    generatesDisruptionBudgets: variables.flag(
      'STRIMZI_POD_DISRUPTION_BUDGET_GENERATION',
      defaults.generatesDisruptionBudgets,
    ),
    generatesPkcs12: variables.flag('STRIMZI_PKCS12_KEYSTORE_GENERATION', defaults.generatesPkcs12),
    allowsWatchedNamespace: variables.flag(
      'STRIMZI_ENTITY_OPERATOR_WATCHED_NAMESPACE_ENABLED',
      defaults.allowsWatchedNamespace,
    ),
    excludedLabels:
      variables.pattern('STRIMZI_LABELS_EXCLUSION_PATTERN') ?? defaults.excludedLabels,
  }
}

function readLease(variables: EnvironmentReader, identity: string, home: string): LeaseSettings {
  const prefix = 'STRIMZI_LEADER_ELECTION'
  const durationMs = variables.milliseconds(`${prefix}_LEASE_DURATION_MS`, 15_000)
  const renewMsMax = variables.milliseconds(`${prefix}_RENEW_DEADLINE_MS`, 10_000)
  const retryMs = variables.milliseconds(`${prefix}_RETRY_PERIOD_MS`, 2000)
  if (retryMs >= renewMsMax || renewMsMax >= durationMs) {
    throw new SettingsError(
      `${prefix}_RETRY_PERIOD_MS (${retryMs}) must be less than ${prefix}_RENEW_DEADLINE_MS ` +
        `(${renewMsMax}), which must be less than ${prefix}_LEASE_DURATION_MS (${durationMs}).`,
    )
  }
  return {
    name: variables.text(`${prefix}_LEASE_NAME`) ?? 'strimzi-cluster-operator',
    namespace: variables.namespace(`${prefix}_LEASE_NAMESPACE`) ?? home,
    identity,
    durationMs,
    renewMsMax,
    retryMs,
  }
}
