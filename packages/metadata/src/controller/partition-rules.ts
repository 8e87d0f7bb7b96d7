import type { NodeId } from '@samsa/base'
import { directoryForNewReplica, isReplicaOnDisk } from '../image/directory-ids.ts'
import { usesEligibleLeaderReplicas } from '../image/features.ts'
import type { MetadataImage, PartitionImage, TopicImage } from '../image/image.ts'
import type { DecisionContext } from './controller.ts'
import type { PartitionChange } from './partition-change.ts'
import { isActive } from './placement/new-partition.ts'
import { uncleanRecoveryScope } from './unclean-recovery.ts'

/**
 * A partition of a topic with the rules for it, and nothing to change yet. `partition` stands in for the
 * topic's own where something of it is to be taken as changed already.
 */
export type RuledPartition = (
  topic: TopicImage,
  partitionId: number,
  partition?: PartitionImage,
) => PartitionChange

/**
 * By the image, the topics' own configs, and who may lead: by default whoever is active. A replica whose
 * log directory is lost never does.
 */
export function partitionRules(
  image: MetadataImage,
  { electionConfigs, voters }: DecisionContext,
  isAcceptableLeader: (id: NodeId) => boolean = (id) => isActive(image.cluster, id),
): RuledPartition {
  const { cluster, features } = image
  const configOf = lastOneKept(electionConfigs(image.configs))
  const usesUncleanRecovery = uncleanRecoveryScope(image, voters)
  const rules = {
    metadataVersion: features.metadataVersion,
    usesEligibleLeaderReplicas: usesEligibleLeaderReplicas(features),
    uncleanReplica: undefined,
    directoryForNewReplica: (id: NodeId) => directoryForNewReplica(cluster.brokers.get(id)),
  }
  return ({ name, id: topicId, partitions }, partitionId, partition = partitions[partitionId]!) => {
    const { minInsyncReplicas, uncleanLeaderElectionEnabled } = configOf(name)
    return {
      ...rules,
      topicId,
      partitionId,
      partition,
      isAcceptableLeader: (id) =>
        isAcceptableLeader(id) && isReplicaOnDisk(cluster.brokers.get(id), partition),
      // A partition never needs more than its topic has replicas.
      minInsyncReplicas: Math.min(minInsyncReplicas, partitions[0]!.replicas.length),
      allowsUncleanElection: uncleanLeaderElectionEnabled,
      usesUncleanRecovery: usesUncleanRecovery(partition),
      targetIsr: partition.isr,
    }
  }
}

/** Partitions are decided on topic by topic, and reading a topic's configs costs more than the rest. */
function lastOneKept<Value>(valueOf: (topic: string) => Value): (topic: string) => Value {
  let last: { readonly topic: string; readonly value: Value } | undefined
  return (topic) => {
    if (last?.topic !== topic) last = { topic, value: valueOf(topic) }
    return last.value
  }
}
