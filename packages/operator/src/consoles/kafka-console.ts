import { type Component, configMount, secretsMount } from '../component/component.ts'
import type {
  ComponentDefinition,
  ComponentPlan,
  Preparation,
} from '../component/component-resource.ts'
import type { Owner } from '../component/owner.ts'
import { deploymentKind } from '../kube/kinds.ts'
import type { Container, Fields, Secret } from '../kube/objects.ts'
import { checkServiceName, rejectReservedKeys } from '../model/check-names.ts'
import { containerOf, livenessProbe, type Named, readinessProbe } from '../model/containers.ts'
import { checkSpecFields } from '../model/ignored-fields.ts'
import { warnOfUnknownImages } from '../model/images.ts'
import { operatorLogArguments } from '../model/logging.ts'
import { componentName } from '../model/metadata.ts'
import { API_TOKEN_DIRECTORY } from '../model/strimzi-oauth.ts'
import { requireSpec } from '../registries/cluster-access.ts'
import type { KafkaConsole } from '../resources/console.ts'
import type { KafkaClientSpec } from '../resources/kafka-client.ts'
import { consoleKind, kafkaKind } from '../resources/kinds.ts'
import { annotation } from '../resources/labels.ts'
import type { ClusterServiceSpec } from '../resources/schema-registry.ts'
import type { Warning } from '../runtime/conditions.ts'
import type { OperatorContext } from '../runtime/context.ts'
import { GivenSecrets } from '../services/given-secrets.ts'
import { checkBootstrapServers, listConnectionSecrets } from '../services/kafka-connection.ts'
import { buildConsoleConfig, connectConsole, CONSOLE_PORT } from './console-config.ts'
import { consoleFieldSupport } from './console-fields.table.ts'

type ConnectedSpec = ClusterServiceSpec & KafkaClientSpec

const TYPE = 'console'
const CONFIG_FILE = 'console.properties'
const PORT_NAME = 'web'

export const kafkaConsole: ComponentDefinition<KafkaConsole> = {
  kind: consoleKind,
  type: TYPE,
  workloadKind: deploymentKind,
  prepare: prepareConsole,
  listSecretNames,
  plan: planConsole,
}

/** The console gets no `KafkaUser`, because its users bring their own. */
async function prepareConsole(
  { api }: OperatorContext,
  { namespace, resource }: Owner<KafkaConsole>,
): Promise<Preparation<KafkaConsole>> {
  const { cluster } = requireSpec(resource)
  if (cluster === undefined) return { resource }
  const kafka = await api.get(kafkaKind, { name: cluster, namespace })
  if (kafka === undefined)
    return { pending: `Kafka ${cluster} of spec.cluster does not exist in namespace ${namespace}.` }
  const connected = connectConsole(resource, kafka)
  // The Secret of the cluster CA may not exist before then.
  if (kafka.status?.operatorLastSuccessfulVersion === undefined)
    return { pending: `Kafka ${cluster} has not become ready yet.` }
  return { resource: connected }
}

/** A resource has no address until `prepare` has resolved its `spec.cluster`. */
function connectedSpecOf(resource: KafkaConsole): ConnectedSpec {
  const spec = requireSpec(resource)
  return { bootstrapServers: `<address of Kafka ${spec.cluster}>`, ...spec }
}

function listSecretNames(resource: KafkaConsole): string[] {
  const spec = connectedSpecOf(resource)
  const names = [...listConnectionSecrets(spec), spec.http?.tls?.certificateAndKey.secretName]
  return [...new Set(names)].filter((name): name is string => Boolean(name))
}

function planConsole(
  owner: Owner<KafkaConsole>,
  given: readonly Secret[] | undefined,
): ComponentPlan {
  const spec = connectedSpecOf(owner.resource)
  const name = componentName(owner, TYPE)
  const warnings = checkConsole(owner, spec)
  const secrets = new GivenSecrets(given)
  const host = `${name}.${owner.namespace}.svc`
  // NAME.NAMESPACE is left out, because in a namespace such as `dev` it is a public name too.
  const hosts = [host, `${host}.${owner.settings.dnsDomain}`]
  const { text, secretFiles } = buildConsoleConfig(spec, secrets, hosts)
  const { metadata, ipFamilyPolicy, ipFamilies } = spec.template?.['apiService'] ?? {}
  const component: Component = {
    type: TYPE,
    replicas: spec.replicas ?? 1,
    containers: [
      buildContainer(owner, spec, [configMount, ...(secretFiles ? [secretsMount] : [])]),
    ],
    volumes: [],
    podAnnotations: secretFiles ? { [annotation.authHash]: secrets.digest(secretFiles) } : {},
    configFiles: { [CONFIG_FILE]: text },
    secretFiles,
    services: [
      {
        name,
        ports: [{ name: PORT_NAME, port: CONSOLE_PORT, targetPort: PORT_NAME, protocol: 'TCP' }],
        metadata: [metadata],
        // A session exists only in the pod at which the user logged in.
        spec: { ipFamilyPolicy, ipFamilies, sessionAffinity: 'ClientIP' },
      },
    ],
    needsApiToken: text.includes(API_TOKEN_DIRECTORY),
    template: spec.template,
  }
  const url = `${spec.http?.tls ? 'https' : 'http'}://${host}:${CONSOLE_PORT}`
  return { component, url, warnings }
}

function checkConsole(owner: Owner<KafkaConsole>, spec: ConnectedSpec): Warning[] {
  checkServiceName(owner, componentName(owner, TYPE))
  checkBootstrapServers(spec)
  rejectReservedKeys([spec.template], [owner.resource.metadata.labels], `the ${owner.kind}`)
  const warnings: Warning[] = []
  const warn = (warning: Warning): void => void warnings.push(warning)
  checkSpecFields(owner, consoleFieldSupport, warn)
  warnOfUnknownImages({ 'spec.image': spec.image }, owner.settings, warn)
  return warnings
}

function buildContainer(
  owner: Owner,
  spec: ClusterServiceSpec,
  volumeMounts: readonly Named[],
): Container {
  // The console has no port without TLS for its probes.
  const withScheme = (probe: Fields): Fields =>
    spec.http?.tls
      ? { ...probe, httpGet: { ...(probe['httpGet'] as Fields), scheme: 'HTTPS' } }
      : probe
  const parts = {
    name: TYPE,
    image: spec.image,
    args: [
      'console',
      '--config-file',
      `${configMount.mountPath}/${CONFIG_FILE}`,
      ...operatorLogArguments(spec.logging),
    ],
    ports: [{ name: PORT_NAME, containerPort: CONSOLE_PORT, protocol: 'TCP' }],
    env: [],
    jvmOptions: spec.jvmOptions,
    resources: spec.resources,
    livenessProbe: withScheme(livenessProbe('/healthy', CONSOLE_PORT, spec.livenessProbe)),
    readinessProbe: withScheme(readinessProbe('/healthy', CONSOLE_PORT, spec.readinessProbe)),
    volumeMounts,
  }
  return containerOf(owner.settings, parts, spec.template?.['consoleContainer'])
}
