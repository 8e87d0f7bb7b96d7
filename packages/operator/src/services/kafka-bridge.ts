import {
  type Component,
  type ComponentService,
  configMount,
  secretsMount,
} from '../component/component.ts'
import type { ComponentDefinition, ComponentPlan } from '../component/component-resource.ts'
import type { Owner } from '../component/owner.ts'
import { deploymentKind } from '../kube/kinds.ts'
import type { Container, Secret } from '../kube/objects.ts'
import { checkServiceName, rejectReservedKeys } from '../model/check-names.ts'
import { containerOf, livenessProbe, type Named, readinessProbe } from '../model/containers.ts'
import { checkSpecFields } from '../model/ignored-fields.ts'
import { warnOfUnknownImages } from '../model/images.ts'
import { initMount } from '../model/init-container.ts'
import { operatorLogArguments } from '../model/logging.ts'
import { componentName } from '../model/metadata.ts'
import { checkRack, topologyKeyOf } from '../model/rack.ts'
import { API_TOKEN_DIRECTORY } from '../model/strimzi-oauth.ts'
import type { KafkaBridge, KafkaBridgeSpec } from '../resources/bridge.ts'
import { bridgeKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import type { Warning } from '../runtime/conditions.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { buildBridgeConfig, httpPortOf, MANAGEMENT_PORT } from './bridge-config.ts'
import { bridgeFieldSupport } from './bridge-fields.table.ts'
import { GivenSecrets } from './given-secrets.ts'
import { checkBootstrapServers, listConnectionSecrets } from './kafka-connection.ts'
import { checkOrigins } from './check-origins.ts'

const TYPE = 'kafka-bridge'
const CONFIG_FILE = 'application.properties'
const PORT_MAX = 65_535

const apiServiceName = ({ name }: { readonly name: string }): string => `${name}-bridge-service`
const peersServiceName = ({ name }: Owner): string => `${name}-bridge-peers`

export const kafkaBridge: ComponentDefinition<KafkaBridge> = {
  kind: bridgeKind,
  type: TYPE,
  workloadKind: deploymentKind,
  listSecretNames,
  plan: planBridge,
}

function listSecretNames({ spec }: KafkaBridge): string[] {
  if (spec === undefined) return []
  const names = [...listConnectionSecrets(spec), spec.http?.tls?.certificateAndKey.secretName]
  return [...new Set(names)].filter((name): name is string => Boolean(name))
}

function planBridge(
  owner: Owner<KafkaBridge>,
  given: readonly Secret[] | undefined,
): ComponentPlan {
  const { spec } = owner.resource
  if (spec === undefined)
    throw new InvalidResourceError('spec is missing. Add it, with bootstrapServers.')
  const warnings = checkBridge(owner, spec)
  const secrets = new GivenSecrets(given)
  const hostOf = (service: string): string => `${service}.${owner.namespace}.svc`
  const { text, secretFiles } = buildBridgeConfig(
    owner.name,
    hostOf(peersServiceName(owner)),
    spec,
    secrets,
  )
  const topologyKey = topologyKeyOf(spec)
  const mounts = [
    configMount,
    ...(secretFiles ? [secretsMount] : []),
    ...(topologyKey ? [initMount] : []),
  ]
  const component: Component = {
    type: TYPE,
    replicas: spec.replicas ?? 1,
    containers: [buildContainer(owner, spec, mounts)],
    volumes: [],
    podAnnotations: secretFiles ? { [annotation.authHash]: secrets.digest(secretFiles) } : {},
    configFiles: { [CONFIG_FILE]: text },
    secretFiles,
    services: buildServices(owner, spec),
    rack:
      topologyKey === undefined
        ? undefined
        : { topologyKey, image: spec.clientRackInitImage ?? spec.image, resources: spec.resources },
    // The bridge never calls Kubernetes, but can use the ServiceAccount's token for its OAuth login.
    needsApiToken: text.includes(API_TOKEN_DIRECTORY),
    template: spec.template,
  }
  const url = `${schemeOf(spec)}://${hostOf(apiServiceName(owner))}:${httpPortOf(spec)}`
  return { component, url, warnings }
}

function checkBridge(owner: Owner<KafkaBridge>, spec: KafkaBridgeSpec): Warning[] {
  checkServiceName(owner, apiServiceName(owner))
  checkBootstrapServers(spec)
  if (httpPortOf(spec) > PORT_MAX) {
    throw new InvalidResourceError(
      `spec.http.port must be at most ${PORT_MAX}, not ${httpPortOf(spec)}.`,
    )
  }
  if (httpPortOf(spec) === MANAGEMENT_PORT) {
    throw new InvalidResourceError(
      `spec.http.port is ${MANAGEMENT_PORT}, which is the port for health checks and metrics. Choose another.`,
    )
  }
  rejectReservedKeys([spec.template], [owner.resource.metadata.labels], 'the KafkaBridge')
  checkRack(spec.rack, 'spec.rack')
  const warnings: Warning[] = []
  const warn = (warning: Warning): void => void warnings.push(warning)
  checkOrigins(spec.http?.cors?.allowedOrigins ?? [], warn)
  checkSpecFields(owner, bridgeFieldSupport, warn)
  const images = { 'spec.image': spec.image, 'spec.clientRackInitImage': spec.clientRackInitImage }
  warnOfUnknownImages(images, owner.settings, warn)
  return warnings
}

const schemeOf = ({ http }: KafkaBridgeSpec): string => (http?.tls ? 'https' : 'http')

const portsOf = (spec: KafkaBridgeSpec) => [
  { name: 'rest-api', port: httpPortOf(spec) },
  { name: 'rest-api-mgmt', port: MANAGEMENT_PORT },
]

function buildContainer(
  owner: Owner,
  spec: KafkaBridgeSpec,
  volumeMounts: readonly Named[],
): Container {
  const parts = {
    name: componentName(owner, TYPE),
    image: spec.image,
    args: [
      'bridge',
      '--config-file',
      `${configMount.mountPath}/${CONFIG_FILE}`,
      ...operatorLogArguments(spec.logging),
    ],
    ports: portsOf(spec).map(({ name, port }) => ({ name, containerPort: port, protocol: 'TCP' })),
    env: [],
    jvmOptions: spec.jvmOptions,
    resources: spec.resources,
    livenessProbe: livenessProbe('/healthy', MANAGEMENT_PORT, spec.livenessProbe),
    readinessProbe: readinessProbe('/ready', MANAGEMENT_PORT, spec.readinessProbe),
    volumeMounts,
  }
  return containerOf(owner.settings, parts, spec.template?.['bridgeContainer'])
}

function buildServices(owner: Owner, spec: KafkaBridgeSpec): ComponentService[] {
  const { metadata, ipFamilyPolicy, ipFamilies } = spec.template?.['apiService'] ?? {}
  const ports = portsOf(spec).map(({ name, port }) => ({
    name,
    port,
    targetPort: name,
    protocol: 'TCP',
  }))
  const endpoints = ports.map(({ port }) => {
    const protocol = port === MANAGEMENT_PORT ? 'http' : schemeOf(spec)
    return { port, tls: protocol === 'https', auth: 'none', protocol }
  })
  const discovery = {
    labels: { [label.discovery]: 'true' },
    annotations: { [label.discovery]: JSON.stringify(endpoints) },
  }
  return [
    {
      name: apiServiceName(owner),
      ports,
      metadata: [discovery, metadata],
      spec: { ipFamilyPolicy, ipFamilies },
    },
    {
      name: peersServiceName(owner),
      ports: ports.slice(0, 1),
      metadata: [],
      // A replica that is not ready still has its consumer instances, so the others must be able to find it.
      spec: { clusterIP: 'None', publishNotReadyAddresses: true },
    },
  ]
}
