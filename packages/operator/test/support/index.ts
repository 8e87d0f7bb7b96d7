export { memoryContext } from './context.ts'
export { MemoryApi } from './memory-api.ts'
export { TopicBench } from '../topics/topic-bench.ts'
export { UserBench } from '../users/user-bench.ts'
export { ClusterWorld } from './cluster-world.ts'
export { interceptedApi } from './intercepted-api.ts'
export { type SimulatedAdmin, SimulatedKafka } from './simulated-kafka.ts'
export { type PodStatus, SimulatedKubelet } from './simulated-kubelet.ts'
export * from '../stories/index.ts'
export {
  claimKind,
  configMapKind,
  type Kind,
  podKind,
  secretKind,
  serviceKind,
  typeOf,
} from '../../src/kube/kinds.ts'
export {
  connectKind,
  connectorKind,
  kafkaKind,
  nodePoolKind,
  podSetKind,
  rebalanceKind,
  topicKind,
} from '../../src/resources/kinds.ts'
export type { KubeObject, Pod } from '../../src/kube/objects.ts'
export * from './examples.ts'
export { MortalOperator } from '../stories/mortal-operator.ts'
export { factsOf, kafkaOf, planOf, poolOf } from './resources.ts'
export { nodeConfigMapsOf } from '../../src/model/node-config.ts'
export { Informer } from '../../src/runtime/informer.ts'
export { replayStrimzi, strimziKinds } from './replay-strimzi.ts'
export { supplyVolumes } from './supply-volumes.ts'
export { createExampleSecrets } from '../mirrors/example-secrets.ts'
export { planMirrorPod } from '../mirrors/mirror-pods.ts'
export type { KafkaRebalance } from '../../src/resources/rebalance.ts'
export type { SendHttp } from '../../src/runtime/send-http.ts'
export { serveOperatorMetrics } from './operator-metrics.ts'
export type { KubeApi } from '../../src/kube/api.ts'
export type { OperatorContext } from '../../src/runtime/context.ts'
export { startTopicOperator } from '../../src/topics/topic-operator.ts'
export { connectOf, connectorOf, FakeWorkers } from '../connectors/connect-story.ts'
export { backupRights, listRestoreRights, planAclChanges } from '../../src/backups/job-acls.ts'
