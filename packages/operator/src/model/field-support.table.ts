/**
 * The support table: whether the operator honors, ignores or rejects each field of `Kafka` and `KafkaNodePool`,
 * across all schema versions.
 */
import { configText } from '../resources/config-text.ts'
import { isBalancerKey } from '../services/balancer-config.ts'
import { exporterLogLevels } from '../services/kafka-exporter.ts'
import { authentication } from './authentication-fields.table.ts'
import {
  all,
  exceptTypes,
  exceptValues,
  type FieldSupport,
  type FieldSupportMap,
  forType,
  honoured,
  listOf,
  mapOf,
  noted,
  refused,
  section,
  unless,
  warned,
} from './field-support.ts'
import { nodeLogLevels, operatorLogLevels } from './logging.ts'
import { isOwnVariable } from './own-variables.ts'
import type { ClusterPlan } from './plan.ts'
import {
  budget,
  containerWith,
  image,
  jvmOptions,
  logging,
  metadata,
  noJmx,
  object,
  podFields,
  probe,
  rack,
  service,
} from './shared-fields.table.ts'
import { hasPlaceholder } from './user-config.ts'

const noZooKeeper = noted('Samsa does not use ZooKeeper')

function container(name: string): FieldSupport<ClusterPlan> {
  return containerWith((plan: ClusterPlan, variable) => isOwnVariable(plan, name, variable))
}

const volumeFields: FieldSupportMap = {
  type: honoured,
  ...all('size class selector deleteClaim volumeAttributesClass', forType('persistent-claim')),
  sizeLimit: forType('ephemeral'),
  overrides: warned('all nodes of a pool use one storage class: create a pool for each class'),
}

const storage = section({
  ...volumeFields,
  // Non-JBOD storage has a single volume, which always holds the metadata log and needs no ID.
  kraftMetadata: forType('ephemeral persistent-claim'),
  id: noted('only jbod volumes have an id'),
  volumes: forType('jbod', listOf(section({ ...volumeFields, ...all('id kraftMetadata') }))),
})

const serviceOverrides: FieldSupportMap = all(
  'host nodePort loadBalancerIP annotations labels externalIPs',
)

const supportedListener = section({
  ...all('name port type tls networkPolicyPeers'),
  authentication,
  configuration: section({
    brokerCertChainAndKey: section(all('secretName certificate key')),
    bootstrap: section({ ...serviceOverrides, alternativeNames: honoured }),
    brokers: listOf(
      section({ ...serviceOverrides, ...all('broker advertisedHost advertisedPort') }),
    ),
    ...all(`class externalTrafficPolicy loadBalancerSourceRanges ipFamilyPolicy ipFamilies createBootstrapService
      finalizers useServiceDnsDomain maxConnections maxConnectionCreationRate preferredNodePortAddressType
      publishNotReadyAddresses perBrokerAnnotationsTemplate perBrokerLabelsTemplate advertisedHostTemplate
      advertisedPortTemplate allocateLoadBalancerNodePorts hostTemplate parentRefs`),
  }),
})

/**
 * Do not check the fields of a listener that is left out, because there is already a warning about the
 * whole listener.
 */
const listener = unless<ClusterPlan>(({ value, plan }) => {
  const isSupported = plan.listeners.some(({ name }) => name === (value as { name: string }).name)
  return isSupported ? undefined : honoured
}, supportedListener)

const outsideAuthorizer = refused(
  'requires Keycloak or OPA, which Samsa does not support: use type simple',
)

const authorization = section({
  type: exceptValues(all('keycloak opa', outsideAuthorizer)),
  superUsers: honoured,
  authorizerClass: forType('custom'),
  supportsAdminApi: exceptValues({ true: honoured }, warned('ACLs can always be managed')),
  ...all(
    `allowOnError clientId connectTimeoutSeconds delegateToKafkaAcls disableTlsHostnameVerification enableMetrics
    expireAfterMs grantsAlwaysLatest grantsGcPeriodSeconds grantsMaxIdleTimeSeconds grantsRefreshPeriodSeconds
    grantsRefreshPoolSize httpRetries includeAcceptHeader initialCacheCapacity maximumCacheSize readTimeoutSeconds
    tlsTrustedCertificates tokenEndpointUri url`,
    forType('keycloak opa', outsideAuthorizer),
  ),
})

const noQuotaPlugin = warned(
  "Strimzi's Java quota plugin is not supported, so no quotas apply: use type kafka",
)

const quotas = exceptTypes(
  { strimzi: noQuotaPlugin },
  section({
    ...all('type producerByteRate consumerByteRate requestPercentage controllerMutationRate'),
    ...all(
      'excludedPrincipals minAvailableBytesPerVolume minAvailableRatioPerVolume',
      warned('applies only to type strimzi'),
    ),
  }),
)

const metricsConfig = exceptTypes(
  {
    strimziMetricsReporter: warned(
      "the port tcp-prometheus always serves all metrics, with the names from Strimzi's JMX exporter rules, not those of its metrics reporter",
    ),
  },
  noted(
    "custom rules are not supported: the port tcp-prometheus always serves the metrics, with the names from Strimzi's example rules",
  ),
)

const poolTemplates: FieldSupportMap<ClusterPlan> = {
  ...all('podSet perPodService persistentVolumeClaim', object),
  pod: section({ ...podFields, templatedVolumes: honoured }),
  kafkaContainer: container('kafka'),
  initContainer: container('kafka-init'),
  ...all('perPodRoute perPodIngress', object),
}

/**
 * Marks a field of the `Kafka` resource that node pools have superseded. The field applies only if the operator
 * generates a default pool named `kafka`; otherwise setting it causes a warning.
 */
function withoutPools(support: FieldSupport): FieldSupport<ClusterPlan> {
  return unless<ClusterPlan>(({ plan }) => {
    const isUsed = plan.pools.some(({ name, resource }) => name === 'kafka' && !resource)
    return isUsed ? undefined : noted('the node pools define their own')
  }, support)
}

const kafka = section({
  ...all('version metadataVersion config resources'),
  ...all('image brokerRackInitImage', image),
  listeners: listOf(listener),
  authorization,
  rack,
  ...all('livenessProbe readinessProbe', probe),
  jvmOptions,
  jmxOptions: noJmx,
  metricsConfig,
  logging: logging(nodeLogLevels),
  quotas,
  tieredStorage: section({
    type: honoured,
    remoteStorageManager: section({
      ...all('className config'),
      classPath: noted('the S3 store is built in'),
    }),
  }),
  replicas: withoutPools(honoured),
  storage: withoutPools(storage),
  template: section({
    ...poolTemplates,
    ...all('bootstrapService brokersService', service),
    ...all('externalBootstrapService clusterCaCert serviceAccount clusterRoleBinding', object),
    podDisruptionBudget: budget,
    ...all('externalBootstrapRoute externalBootstrapIngress', object),
    jmxSecret: noJmx,
    statefulset: warned('pods belong to a StrimziPodSet: use podSet'),
  }),
})

const operatorFields: FieldSupportMap = {
  ...all('watchedNamespace reconciliationIntervalMs resources'),
  reconciliationIntervalSeconds: unless(({ owner }) =>
    'reconciliationIntervalMs' in owner
      ? noted('reconciliationIntervalMs takes precedence')
      : undefined,
  ),
  image,
  ...all('livenessProbe readinessProbe', probe),
  logging: logging(operatorLogLevels),
  jvmOptions,
  zookeeperSessionTimeoutSeconds: noZooKeeper,
}

const entityOperator = section({
  topicOperator: section({
    ...operatorFields,
    startupProbe: probe,
    topicMetadataMaxAttempts: noted('the operator retries until it succeeds'),
  }),
  userOperator: section({ ...operatorFields, secretPrefix: honoured }),
  tlsSidecar: noZooKeeper,
  template: section({
    deployment: section({
      metadata,
      deploymentStrategy: exceptValues(
        { Recreate: honoured },
        noted('it is always Recreate, because two running operators would conflict'),
      ),
    }),
    pod: section(podFields),
    topicOperatorContainer: container('topic-operator'),
    userOperatorContainer: container('user-operator'),
    ...all(
      'serviceAccount entityOperatorRole topicOperatorRoleBinding userOperatorRoleBinding',
      object,
    ),
    podDisruptionBudget: budget,
    tlsSidecarContainer: noZooKeeper,
  }),
})

/** The exporter would resolve a placeholder, and its error for an invalid expression would quote the file's content. */
const exporterRegex = unless(({ value }) =>
  hasPlaceholder(String(value))
    ? refused('must not contain a config provider placeholder: write the regular expression itself')
    : undefined,
)

const kafkaExporter = section({
  ...all('topicRegex topicExcludeRegex groupRegex groupExcludeRegex', exporterRegex),
  ...all('showAllOffsets resources'),
  image,
  ...all('livenessProbe readinessProbe', probe),
  logging: unless(({ value }) =>
    exporterLogLevels.includes(String(value).toLowerCase())
      ? undefined
      : warned(`valid levels are ${exporterLogLevels.join(', ')}`),
  ),
  enableSaramaLogging: exceptValues(
    { false: honoured },
    noted('Samsa does not use the Sarama library: set logging to debug'),
  ),
  template: section({
    deployment: section({ metadata, deploymentStrategy: honoured }),
    pod: section(podFields),
    container: section(all('env securityContext volumeMounts')),
    serviceAccount: object,
    podDisruptionBudget: budget,
    service: warned('the exporter has no Service: scrape its pod'),
  }),
})

const capacity = all('cpu inboundNetwork outboundNetwork')

const cruiseControl = section({
  ...all('resources apiUsers autoRebalance'),
  image,
  ...all('livenessProbe readinessProbe', probe),
  config: mapOf((key, config) => {
    if (!isBalancerKey(key)) return warned('this key cannot be set')
    const value = configText(config[key])
    if (value === undefined)
      return refused('must be a string, a number, a boolean, or a list of those')
    return hasPlaceholder(value)
      ? refused('must not contain a config provider placeholder: write the value itself')
      : honoured
  }),
  brokerCapacity: section({
    ...capacity,
    overrides: listOf(section({ brokers: honoured, ...capacity })),
    disk: noted('brokers report the sizes of their disks'),
    cpuUtilization: warned('use cpu instead'),
  }),
  metricsConfig: section({
    type: honoured,
    ...all(
      'valueFrom values',
      noted('the balancer always serves all its metrics on the port tcp-prometheus'),
    ),
  }),
  logging: logging(operatorLogLevels),
  jvmOptions,
  tlsSidecar: noZooKeeper,
  template: section({
    deployment: section({
      metadata,
      deploymentStrategy: exceptValues(
        { Recreate: honoured },
        noted('it is always Recreate, because the operator must reach one balancer'),
      ),
    }),
    pod: section(podFields),
    apiService: service,
    cruiseControlContainer: section(all('env securityContext volumeMounts')),
    serviceAccount: object,
    podDisruptionBudget: budget,
    tlsSidecarContainer: noZooKeeper,
  }),
})

const ca = section(
  all(`generateCertificateAuthority generateSecretOwnerReference validityDays renewalDays
    certificateExpirationPolicy`),
)

/** Whether the operator honors, ignores or rejects each field of `Kafka.spec`. */
export const kafkaFieldSupport: FieldSupport<ClusterPlan> = section({
  kafka,
  entityOperator,
  ...all('clusterCa clientsCa', ca),
  maintenanceTimeWindows: honoured,
  zookeeper: noZooKeeper,
  cruiseControl,
  kafkaExporter,
  jmxTrans: noJmx,
})

/** Whether the operator honors, ignores or rejects each field of `KafkaNodePool.spec`. */
export const nodePoolFieldSupport: FieldSupport<ClusterPlan> = section({
  ...all('replicas roles resources'),
  storage,
  jvmOptions,
  template: section(poolTemplates),
})
