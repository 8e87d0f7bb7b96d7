/** What becomes of each field of `Kafka` and `KafkaNodePool`, in all generations of their schemas. */
import type { Labels } from '../kube/objects.ts'
import { PROBE_FIELDS } from './containers.ts'
import { isStrimziImage } from './images.ts'
import { OAUTH_ADVICE } from './custom-authentication.ts'
import {
  all,
  exceptTypes,
  exceptValues,
  type Fate,
  type Fates,
  forType,
  honoured,
  listOf,
  refused,
  section,
  unless,
  warned,
} from './field-fate.ts'
import { type LogLevels, nodeLogLevels, operatorLogLevels } from './logging.ts'
import { isOwnVariable } from './own-variables.ts'

const noJava = warned('Samsa runs no Java')
const noZooKeeper = warned('Samsa needs no ZooKeeper')
const noRoutes = warned('routes and ingresses are not made yet')
const noJmx = warned('there is no JMX: the port tcp-prometheus has the metrics')

const metadata = section(all('labels annotations'))
const object = section({ metadata })
const service = section({ metadata, ...all('ipFamilyPolicy ipFamilies') })
const budget = section({ metadata, maxUnavailable: honoured })
const probe = section(all(PROBE_FIELDS.join(' ')))

const image = unless(({ value, plan }) =>
  isStrimziImage(String(value), plan.settings)
    ? warned("Samsa's image runs in place of Strimzi's")
    : undefined,
)

const jvmOptions = section({
  '-Xmx': honoured,
  ...all('-Xms -XX javaSystemProperties', noJava),
  gcLoggingEnabled: exceptValues({ false: honoured }, noJava),
})

function logging(levelsOf: (loggers: Labels) => LogLevels): Fate {
  const loggers = unless(({ value }) => {
    const { unused } = levelsOf(value as Labels)
    const fateOf = (key: string): Fate => (unused.has(key) ? warned(unused.get(key)!) : honoured)
    return section(
      Object.fromEntries(Object.keys(value as Labels).map((key) => [key, fateOf(key)])),
    )
  })
  const external = warned('files of log4j are not read: set levels with the type inline')
  return exceptTypes({ external }, section({ type: honoured, loggers, valueFrom: external }))
}

const podFields: Fates = {
  metadata,
  ...all(`imagePullSecrets securityContext terminationGracePeriodSeconds affinity tolerations
    topologySpreadConstraints priorityClassName schedulerName hostAliases dnsPolicy dnsConfig enableServiceLinks
    tmpDirSizeLimit volumes hostUsers`),
}

function container(name: string): Fate {
  const variable = unless(({ value, plan }) =>
    isOwnVariable(plan, name, (value as { name: string }).name)
      ? warned('the operator sets this variable')
      : undefined,
  )
  return section({ env: listOf(variable), ...all('securityContext volumeMounts') })
}

const volumeFields: Fates = {
  type: honoured,
  ...all('size class selector deleteClaim volumeAttributesClass', forType('persistent-claim')),
  sizeLimit: forType('ephemeral'),
  overrides: warned('all nodes of a pool have one class: make a pool for each'),
}

const storage = section({
  ...volumeFields,
  // The only volume has the metadata log, and needs no id.
  kraftMetadata: forType('ephemeral persistent-claim'),
  id: warned('only the volumes of jbod have one'),
  volumes: forType('jbod', listOf(section({ ...volumeFields, ...all('id kraftMetadata') }))),
})

const oauth = refused(`needs Strimzi's Java classes: ${OAUTH_ADVICE}`)

const authentication = section({
  type: exceptValues({ oauth }),
  ...all('sasl listenerConfig', forType('custom')),
  secrets: warned('mount them with template.pod.volumes'),
  ...all(
    `accessTokenIsJwt checkAccessTokenType checkAudience checkIssuer clientAudience clientGrantType clientId
    clientScope clientSecret connectTimeoutSeconds customClaimCheck disableTlsHostnameVerification enableECDSA
    enableMetrics enableOauthBearer enablePlain failFast fallbackUserNameClaim fallbackUserNamePrefix groupsClaim
    groupsClaimDelimiter httpRetries httpRetryPauseMs includeAcceptHeader introspectionEndpointUri jwksEndpointUri
    jwksExpirySeconds jwksIgnoreKeyUse jwksMinRefreshPauseSeconds jwksRefreshSeconds
    maxSecondsWithoutReauthentication readTimeoutSeconds serverBearerTokenLocation tlsTrustedCertificates
    tokenEndpointUri userInfoEndpointUri userNameClaim userNamePrefix validIssuerUri validTokenType`,
    forType('oauth', oauth),
  ),
})

const serviceOverrides: Fates = {
  ...all('nodePort loadBalancerIP annotations labels externalIPs'),
  host: noRoutes,
}

const madeListener = section({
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
      advertisedPortTemplate allocateLoadBalancerNodePorts`),
    ...all('hostTemplate parentRefs', noRoutes),
  }),
})

/** One that is left out has a warning of its own, which stands for all its fields. */
const listener = unless(({ value, plan }) => {
  const isMade = plan.listeners.some(({ name }) => name === (value as { name: string }).name)
  return isMade ? undefined : honoured
}, madeListener)

const outsideAuthorizer = refused('asks for Keycloak or OPA, which Samsa lacks: use simple')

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

const rack = exceptTypes(
  {
    'environment-variable': section({
      ...all('type envVarName'),
      topologyKey: warned('only for the type topology-label'),
    }),
  },
  section({
    type: honoured,
    topologyKey: honoured,
    envVarName: warned('only for the type environment-variable'),
  }),
)

const noQuotaPlugin = warned(
  "Strimzi's quota plugin is Java, so nothing is limited: use the type kafka",
)

const quotas = exceptTypes(
  { strimzi: noQuotaPlugin },
  section({
    ...all('type producerByteRate consumerByteRate requestPercentage controllerMutationRate'),
    ...all(
      'excludedPrincipals minAvailableBytesPerVolume minAvailableRatioPerVolume',
      warned('only for the type strimzi'),
    ),
  }),
)

const metricsConfig = exceptTypes(
  {
    strimziMetricsReporter: warned(
      "the port tcp-prometheus always has all metrics, named as by Strimzi's rules for the JMX exporter, not as by its reporter",
    ),
  },
  warned(
    "its rules are not read: the port tcp-prometheus always has the metrics, named as by Strimzi's example rules",
  ),
)

const poolTemplates: Fates = {
  ...all('podSet perPodService persistentVolumeClaim', object),
  pod: section({ ...podFields, templatedVolumes: honoured }),
  kafkaContainer: container('kafka'),
  initContainer: container('kafka-init'),
  ...all('perPodRoute perPodIngress', noRoutes),
}

/** From before node pools: it counts where the pool `kafka` is filled in. */
function withoutPools(fate: Fate): Fate {
  return unless(({ plan }) => {
    const isUsed = plan.pools.some(({ name, resource }) => name === 'kafka' && !resource)
    return isUsed ? undefined : warned('the node pools have their own')
  }, fate)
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
  tieredStorage: warned('Samsa has no tiered storage, so all records stay on the volumes'),
  replicas: withoutPools(honoured),
  storage: withoutPools(storage),
  template: section({
    ...poolTemplates,
    ...all('bootstrapService brokersService', service),
    ...all('externalBootstrapService clusterCaCert serviceAccount clusterRoleBinding', object),
    podDisruptionBudget: budget,
    ...all('externalBootstrapRoute externalBootstrapIngress', noRoutes),
    jmxSecret: noJmx,
    statefulset: warned('pods belong to a StrimziPodSet: use podSet'),
  }),
})

const operatorFields: Fates = {
  ...all('watchedNamespace reconciliationIntervalMs resources'),
  reconciliationIntervalSeconds: unless(({ owner }) =>
    'reconciliationIntervalMs' in owner ? warned('reconciliationIntervalMs counts') : undefined,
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
    topicMetadataMaxAttempts: warned('the operator tries until it succeeds'),
  }),
  userOperator: section({ ...operatorFields, secretPrefix: honoured }),
  tlsSidecar: noZooKeeper,
  template: section({
    deployment: section({
      metadata,
      deploymentStrategy: exceptValues(
        { Recreate: honoured },
        warned('it is always Recreate, since two operators would work against each other'),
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

const authority = section(
  all(`generateCertificateAuthority generateSecretOwnerReference validityDays renewalDays
    certificateExpirationPolicy`),
)

/** Of `spec`. */
export const kafkaFate: Fate = section({
  kafka,
  entityOperator,
  ...all('clusterCa clientsCa', authority),
  maintenanceTimeWindows: honoured,
  zookeeper: noZooKeeper,
  cruiseControl: warned('Cruise Control is not run, so nothing moves partitions by itself'),
  kafkaExporter: warned('Kafka Exporter is not run, so there are no metrics of the lag of groups'),
  jmxTrans: noJmx,
})

/** Of `spec`. */
export const nodePoolFate: Fate = section({
  ...all('replicas roles resources'),
  storage,
  jvmOptions,
  template: section(poolTemplates),
})
