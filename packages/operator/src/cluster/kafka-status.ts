import { type Condition, keyOf } from '../kube/objects.ts'
import type { Kafka, KafkaStatus } from '../resources/kafka.ts'
import { kafkaKind } from '../resources/kinds.ts'
import { listConditions, paused } from '../runtime/conditions.ts'
import type { OperatorContext } from '../runtime/context.ts'
import { writeStatus } from '../runtime/write-status.ts'
import type { ClusterPass } from './cluster-pass.ts'

/**
 * Reports that reconciliation is paused. `observedGeneration` is unchanged, because a newer spec has not been
 * applied.
 */
export async function reportPause(context: OperatorContext, kafka: Kafka): Promise<void> {
  await writeStatus(context, kafkaKind, kafka, { ...kafka.status, conditions: [paused] })
}

/**
 * Writes the `Kafka` status. Fields that the reconciliation did not get far enough to compute keep their previous
 * values.
 */
export async function reportKafka(
  {
    context,
    options,
    kafka,
    findings,
  }: Pick<ClusterPass, 'context' | 'options' | 'kafka' | 'findings'>,
  condition: Condition,
): Promise<void> {
  const { status: previous = {}, plan, listeners, warnings } = findings
  const pools = plan?.pools.filter(({ resource }) => resource !== undefined)
  const versions = {
    operatorLastSuccessfulVersion: options.version,
    kafkaVersion: findings.kafkaVersion,
  }
  const status: KafkaStatus = {
    ...previous,
    ...(condition.type === 'Ready' ? versions : {}),
    kafkaMetadataVersion: findings.metadataVersion ?? previous.kafkaMetadataVersion,
    conditions: listConditions(warnings, condition),
    observedGeneration: kafka.metadata.generation,
    listeners: listeners ?? previous.listeners,
    kafkaNodePools: pools?.map(({ name }) => ({ name })) ?? previous.kafkaNodePools,
  }
  await writeStatus(context, kafkaKind, { ...kafka, status: previous }, status)
  const { type, reason, message } = condition
  if (previous.conditions?.some((it) => it.type === type && it.message === message)) return
  const fields = { resource: keyOf(kafka.metadata), ...(message && { reason, message }) }
  context.logger.log('info', `the cluster is ${type === 'Ready' ? 'ready' : 'not ready'}`, fields)
}
