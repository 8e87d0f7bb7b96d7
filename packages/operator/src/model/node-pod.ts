import { KAFKA_VERSION } from '@samsa/base'
import { podKind, typeOf } from '../kube/kinds.ts'
import type { Container, Labels, Pod } from '../kube/objects.ts'
import { annotation, label } from '../resources/labels.ts'
import { digestOf } from '../runtime/digest.ts'
import {
  containerOf,
  listIn,
  livenessProbe,
  type Named,
  podSpecOf,
  readinessProbe,
  secretVolume,
} from './containers.ts'
import { initPartsOf } from './init-container.ts'
import { nodeLogArguments } from './logging.ts'
import { poolMetadataOf } from './metadata.ts'
import {
  brokersServiceName,
  forNode,
  kafkaName,
  mountPaths,
  podSetName,
  ports,
  trustBundleName,
} from './names.ts'
import { restartConfigOf } from './node-config.ts'
import { needsApiToken } from './oauth-properties.ts'
import type { ClusterFacts, ClusterPlan, NodePlan } from './plan.ts'
import { addPodDefaults } from './pod-defaults.ts'
import {
  containerPort,
  controlPlanePort,
  httpPort,
  listenerPort,
  replicationPort,
} from './ports.ts'
import { affinityOf } from './rack.ts'
import { claimName, dataVolumesOf, isPersistent } from './volumes.ts'

const CONFIG_VOLUME = 'kafka-metrics-and-logging'
const CERTIFICATES_VOLUME = 'broker-certs'
const TRUST_VOLUME = 'ca-certs'
/**
 * The Kafka version that goes into a revision, which is that of the first release. With the current one, upgrading the
 * operator would restart the nodes even if their image stays the same.
 */
const REVISION_KAFKA_VERSION = '4.3.1'

/** Builds a node's pod. Its `revision` annotation changes whenever the node needs a restart. */
export function nodePodOf(plan: ClusterPlan, node: NodePlan, facts: ClusterFacts): Pod {
  const { podName, pool } = node
  const template = pool.spec.template?.['pod']
  const { ownerReferences: _, ...metadata } = poolMetadataOf(
    plan,
    pool,
    podName,
    template?.metadata,
    {
      labels: labelsOf(plan, node),
      annotations: {
        ...facts.certificateAnnotations.get(podName),
        [annotation.kafkaVersion]: REVISION_KAFKA_VERSION,
        [annotation.configurationHash]: digestOf([
          restartConfigOf(plan, node, facts),
          facts.clusterId,
        ]),
      },
    },
  )
  const init = initPartsOf(plan, node)
  const parts = {
    hostname: podName,
    subdomain: brokersServiceName(plan.name),
    serviceAccountName: kafkaName(plan.name),
    automountServiceAccountToken: node.isBroker && plan.listeners.some(needsApiToken),
    affinity: affinityOf(plan, node),
    initContainers: init.containers,
    containers: [kafkaContainerOf(plan, node, init.mounts)],
    volumes: [...volumesOf(plan, node), ...init.volumes],
  }
  const spec = podSpecOf(plan.settings, parts, template)
  const annotations = {
    ...metadata.annotations,
    [annotation.kafkaVersion]: KAFKA_VERSION,
    [annotation.revision]: digestOf({ metadata, spec }),
  }
  return {
    ...typeOf(podKind),
    metadata: { ...metadata, annotations },
    spec: addPodDefaults(plan.settings, spec),
  }
}

function labelsOf(plan: ClusterPlan, { isBroker, isController, podName, pool }: NodePlan): Labels {
  return {
    [label.podName]: podName,
    'statefulset.kubernetes.io/pod-name': podName,
    [label.brokerRole]: String(isBroker),
    [label.controllerRole]: String(isController),
    [label.controller]: 'strimzipodset',
    [label.controllerName]: podSetName(plan.name, pool.name),
  }
}

function kafkaContainerOf(
  { listeners, settings, spec }: ClusterPlan,
  node: NodePlan,
  initMounts: readonly Named[],
): Container {
  const { jvmOptions, resources, storage, template } = node.pool.spec
  const open = [
    ...(node.isController ? [controlPlanePort] : []),
    ...(node.isBroker ? [replicationPort, ...listeners.map(listenerPort)] : []),
    httpPort,
  ]
  const parts = {
    name: 'kafka',
    image: spec.kafka.image,
    args: ['operator', 'start-node', ...nodeLogArguments(spec.kafka.logging)],
    ports: open.map(containerPort),
    env: [],
    jvmOptions,
    resources,
    // The liveness probe also succeeds during log recovery, so a long recovery does not get the pod killed.
    livenessProbe: livenessProbe('/livez', ports.http, spec.kafka.livenessProbe),
    readinessProbe: readinessProbe('/readyz', ports.http, spec.kafka.readinessProbe),
    volumeMounts: [
      ...dataVolumesOf(storage).map(({ name, mountPath }) => ({ name, mountPath })),
      { name: CONFIG_VOLUME, mountPath: mountPaths.config, readOnly: true },
      { name: CERTIFICATES_VOLUME, mountPath: mountPaths.certificates, readOnly: true },
      { name: TRUST_VOLUME, mountPath: mountPaths.trustBundle, readOnly: true },
      ...initMounts,
    ],
  }
  return containerOf(settings, parts, template?.['kafkaContainer'])
}

function volumesOf(plan: ClusterPlan, node: NodePlan): Named[] {
  const { storage, template } = node.pool.spec
  const templated = JSON.stringify(listIn(template?.['pod'], 'templatedVolumes'))
  return [
    ...dataVolumesOf(storage).map((volume) => ({
      name: volume.name,
      ...(isPersistent(volume)
        ? { persistentVolumeClaim: { claimName: claimName(volume, node.podName) } }
        : { emptyDir: { sizeLimit: volume.spec.sizeLimit } }),
    })),
    { name: CONFIG_VOLUME, configMap: { name: node.podName } },
    secretVolume(CERTIFICATES_VOLUME, node.podName),
    secretVolume(TRUST_VOLUME, trustBundleName(plan.name)),
    ...(JSON.parse(forNode(templated, node)) as Named[]),
  ]
}
