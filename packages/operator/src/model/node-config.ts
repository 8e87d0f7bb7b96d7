import { configMapKind, typeOf } from '../kube/kinds.ts'
import type { ConfigMap } from '../kube/objects.ts'
import { annotation } from '../resources/labels.ts'
import { authorizationProperties } from './authorization.ts'
import { providerProperties } from './config-providers.ts'
import { listenerProperties } from './listener-config.ts'
import { keysWithoutRestart } from './live-config.ts'
import { poolMetadataOf } from './metadata.ts'
import { configFiles, podHost, ports } from './names.ts'
import type { ClusterFacts, ClusterPlan, NodePlan } from './plan.ts'
import { propertiesText, type Property } from './properties.ts'
import { rackProperties } from './rack.ts'
import { METADATA_TOPIC_KEYS, tieringProperties } from './tiered-storage.ts'
import { userConfigOf } from './user-config.ts'
import { chooseFormatVersion } from './versions.ts'
import { logDirectoriesOf, logDirectory, metadataVolumeOf } from './volumes.ts'

/**
 * The operator lists all controllers in this config, even with a dynamic quorum. A node with an empty metadata log
 * does not vote or lead until it has reached all of them, so it cannot start a second cluster. A node with a stale
 * log uses the list to find the KRaft leader.
 */
const VOTERS = 'controller.quorum.voters'

export const LOST_LOG_DIRS = 'samsa.lost.log.dirs'

/**
 * Builds each node's ConfigMap, which is named after its pod and read by `samsa operator start-node`. The nodes
 * with the given IDs are configured to discard their lost log directories at their next start. That setting alone
 * does not trigger a restart.
 */
export function nodeConfigMapsOf(
  plan: ClusterPlan,
  facts: ClusterFacts,
  givingUp: ReadonlySet<number> = new Set(),
): ConfigMap[] {
  const marker = { annotations: { [annotation.givingUp]: 'true' } }
  return plan.nodes.map((node) => ({
    ...typeOf(configMapKind),
    metadata: poolMetadataOf(
      plan,
      node.pool,
      node.podName,
      givingUp.has(node.id) ? marker : undefined,
    ),
    data: {
      [configFiles.server]: serverConfigOf(plan, node, facts, givingUp.has(node.id)),
      [configFiles.clusterId]: facts.clusterId,
      [configFiles.metadataVersion]: chooseFormatVersion(plan.metadataVersion),
    },
  }))
}

/** Builds a node's `server.config`. It does not mention other brokers, so adding a broker restarts none. */
function serverConfigOf(
  plan: ClusterPlan,
  node: NodePlan,
  facts: ClusterFacts,
  givesUp: boolean,
): string {
  const properties = new Map(propertiesOf(plan, node, facts))
  if (givesUp) properties.set(LOST_LOG_DIRS, '*')
  return propertiesText(properties)
}

/** Returns the part of a node's `server.config` that requires a restart when it changes. */
export function restartConfigOf(plan: ClusterPlan, node: NodePlan, facts: ClusterFacts): string {
  const spared = new Set([
    ...keysWithoutRestart(plan.spec.kafka, node),
    VOTERS,
    ...METADATA_TOPIC_KEYS,
  ])
  return propertiesText(propertiesOf(plan, node, facts).filter(([key]) => !spared.has(key)))
}

function propertiesOf(plan: ClusterPlan, node: NodePlan, facts: ClusterFacts): Property[] {
  const given = userConfigOf(plan.spec.kafka)
  return [
    ...new Map([
      ...identityOf(plan, node),
      ...rackProperties(plan, node),
      ...listenerProperties(plan, node, facts),
      ...authorizationProperties(plan),
      ...tieringProperties(plan, node),
      ['samsa.http.address', String(ports.http)],
      ...given,
      ...providerProperties(given),
    ]),
  ]
}

function identityOf({ name, namespace, nodes }: ClusterPlan, node: NodePlan): Property[] {
  const { storage } = node.pool.spec
  const roles = [node.isBroker && 'broker', node.isController && 'controller'].filter(Boolean)
  const voters = nodes
    .filter(({ isController }) => isController)
    .map(({ id, podName }) => `${id}@${podHost(name, namespace, podName)}:${ports.controlPlane}`)
  return [
    ['node.id', String(node.id)],
    ['process.roles', roles.join(',')],
    [VOTERS, voters.join(',')],
    ['log.dirs', logDirectoriesOf(storage, node.id).join(',')],
    ['metadata.log.dir', logDirectory(metadataVolumeOf(storage), node.id)],
  ]
}
