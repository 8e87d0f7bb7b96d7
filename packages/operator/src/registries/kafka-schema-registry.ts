import { type Component, configMount, secretsMount } from '../component/component.ts'
import type { ComponentDefinition, ComponentPlan } from '../component/component-resource.ts'
import type { Owner } from '../component/owner.ts'
import { deploymentKind } from '../kube/kinds.ts'
import type { Container, Secret } from '../kube/objects.ts'
import { checkServiceName, rejectReservedKeys } from '../model/check-names.ts'
import { containerOf, livenessProbe, type Named, readinessProbe } from '../model/containers.ts'
import { checkSpecFields } from '../model/ignored-fields.ts'
import { warnOfUnknownImages } from '../model/images.ts'
import { operatorLogArguments } from '../model/logging.ts'
import { componentName } from '../model/metadata.ts'
import { ports } from '../model/names.ts'
import { API_TOKEN_DIRECTORY } from '../model/strimzi-oauth.ts'
import type { KafkaClientSpec } from '../resources/kafka-client.ts'
import { registryKind } from '../resources/kinds.ts'
import { annotation } from '../resources/labels.ts'
import type { KafkaSchemaRegistry, SchemaRegistrySpec } from '../resources/schema-registry.ts'
import type { Warning } from '../runtime/conditions.ts'
import { GivenSecrets } from '../services/given-secrets.ts'
import { checkBootstrapServers, listConnectionSecrets } from '../services/kafka-connection.ts'
import { REGISTRY_TYPE as TYPE, requireSpec } from './cluster-access.ts'
import { prepareRegistry } from './prepare-registry.ts'
import { API_PORT, buildRegistryConfig, schemeOf } from './registry-config.ts'
import { registryFieldSupport } from './registry-fields.table.ts'

type ConnectedSpec = SchemaRegistrySpec & KafkaClientSpec

const CONFIG_FILE = 'schema-registry.properties'
const API_PORT_NAME = 'rest-api'

export const kafkaSchemaRegistry: ComponentDefinition<KafkaSchemaRegistry> = {
  kind: registryKind,
  type: TYPE,
  workloadKind: deploymentKind,
  prepare: prepareRegistry,
  listSecretNames,
  plan: planRegistry,
}

/** A resource has no address until `prepare` has resolved its `spec.cluster`. */
function connectedSpecOf(resource: KafkaSchemaRegistry): ConnectedSpec {
  const spec = requireSpec(resource)
  return { bootstrapServers: `<address of Kafka ${spec.cluster}>`, ...spec }
}

function listSecretNames(resource: KafkaSchemaRegistry): string[] {
  const spec = connectedSpecOf(resource)
  const names = [...listConnectionSecrets(spec), spec.http?.tls?.certificateAndKey.secretName]
  return [...new Set(names)].filter((name): name is string => Boolean(name))
}

function planRegistry(
  owner: Owner<KafkaSchemaRegistry>,
  given: readonly Secret[] | undefined,
): ComponentPlan {
  const spec = connectedSpecOf(owner.resource)
  const name = componentName(owner, TYPE)
  const warnings = checkRegistry(owner, spec)
  const secrets = new GivenSecrets(given)
  const { text, secretFiles } = buildRegistryConfig(spec, secrets)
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
    // The replicas need no Service to find each other, because their group has their IP addresses.
    services: [
      {
        name,
        ports: [
          { name: API_PORT_NAME, port: API_PORT, targetPort: API_PORT_NAME, protocol: 'TCP' },
        ],
        metadata: [metadata],
        spec: { ipFamilyPolicy, ipFamilies },
      },
    ],
    // The registry never calls Kubernetes, but can use the ServiceAccount's token for its OAuth login.
    needsApiToken: text.includes(API_TOKEN_DIRECTORY),
    template: spec.template,
  }
  const url = `${schemeOf(spec)}://${name}.${owner.namespace}.svc:${API_PORT}`
  return { component, url, warnings }
}

function checkRegistry(owner: Owner<KafkaSchemaRegistry>, spec: ConnectedSpec): Warning[] {
  checkServiceName(owner, componentName(owner, TYPE))
  checkBootstrapServers(spec)
  rejectReservedKeys([spec.template], [owner.resource.metadata.labels], `the ${owner.kind}`)
  const warnings: Warning[] = []
  const warn = (warning: Warning): void => void warnings.push(warning)
  checkSpecFields(owner, registryFieldSupport, warn)
  warnOfUnknownImages({ 'spec.image': spec.image }, owner.settings, warn)
  return warnings
}

function buildContainer(
  owner: Owner,
  spec: SchemaRegistrySpec,
  volumeMounts: readonly Named[],
): Container {
  const parts = {
    name: TYPE,
    image: spec.image,
    args: [
      'registry',
      'start',
      `${configMount.mountPath}/${CONFIG_FILE}`,
      ...operatorLogArguments(spec.logging),
    ],
    ports: [
      { name: API_PORT_NAME, containerPort: API_PORT, protocol: 'TCP' },
      { name: 'tcp-prometheus', containerPort: ports.http, protocol: 'TCP' },
    ],
    env: [],
    jvmOptions: spec.jvmOptions,
    resources: spec.resources,
    livenessProbe: livenessProbe('/healthy', ports.http, spec.livenessProbe),
    readinessProbe: readinessProbe('/ready', ports.http, spec.readinessProbe),
    volumeMounts,
  }
  return containerOf(owner.settings, parts, spec.template?.['registryContainer'])
}
