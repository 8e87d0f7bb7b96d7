import { KAFKA_VERSION } from '@samsa/base'
import { typeOf } from '../kube/kinds.ts'
import { podSetKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import { canonicalJson } from '../runtime/digest.ts'
import { poolMetadataOf, selectorLabels } from './metadata.ts'
import { podSetName } from './names.ts'
import { nodePodOf } from './node-pod.ts'
import type { ClusterFacts, ClusterPlan } from './plan.ts'

/**
 * Builds one StrimziPodSet per pool. The `Kafka` owns them, so deleting a pool cannot remove brokers that host
 * partitions.
 */
export function podSetsOf(plan: ClusterPlan, facts: ClusterFacts): StrimziPodSet[] {
  const voters = plan.nodes.filter(({ isController }) => isController).map(({ podName }) => podName)
  return plan.pools.map((pool) => {
    const { jvmOptions, resources, storage, template } = pool.spec
    const annotations = {
      [annotation.kafkaVersion]: KAFKA_VERSION,
      [annotation.storage]: canonicalJson(storage),
      [annotation.poolSpec]: canonicalJson({ jvmOptions, resources, template }),
      [annotation.voters]: voters.join(','),
    }
    const name = podSetName(plan.name, pool.name)
    return {
      ...typeOf(podSetKind),
      metadata: poolMetadataOf(plan, pool, name, template?.['podSet']?.metadata, { annotations }),
      spec: {
        selector: {
          matchLabels: { ...selectorLabels(plan, 'kafka'), [label.poolName]: pool.name },
        },
        pods: plan.nodes
          .filter((node) => node.pool.name === pool.name)
          .map((node) => nodePodOf(plan, node, facts)),
      },
    }
  })
}
