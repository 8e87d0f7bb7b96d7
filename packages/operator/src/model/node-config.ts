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
import { userConfigOf } from './user-config.ts'
import { logDirectoriesOf, logDirectory, metadataVolumeOf } from './volumes.ts'

/**
 * Names all controllers, also once the metadata log says who votes. A node whose log is empty neither votes nor
 * leads before it has heard from all that are named, so it founds no second cluster. One whose log is old asks them who leads.
 */
const VOTERS = 'controller.quorum.voters'

export const LOST_LOG_DIRS = 'samsa.lost.log.dirs'

/**
 * One for each node, named as its pod: what `samsa operator start-node` reads. The nodes of `givingUp` give up their lost
 * log directories at their next start. That is no part of a pod's revision, so it causes no restart.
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
      [configFiles.metadataVersion]: plan.metadataVersion,
    },
  }))
}

/** It names no other broker, so that adding one restarts none. */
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

/** The part of `serverConfigOf` for whose change the node has to start anew. */
export function restartConfigOf(plan: ClusterPlan, node: NodePlan, facts: ClusterFacts): string {
  const spared = new Set([...keysWithoutRestart(plan.spec.kafka, node), VOTERS])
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
