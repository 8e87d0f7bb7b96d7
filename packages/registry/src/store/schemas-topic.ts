import type { Uuid } from '@samsa/base'
import {
  type Admin,
  ClientError,
  ensureCompactedTopic,
  type GroupDescription,
  valueOf,
} from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { isLoopbackHost, type ServiceContext, SettingsError } from '@samsa/service'
import type { StoreSettings } from './store-settings.ts'

const KEY = 'kafkastore.topic'

export function transactionalIdOf(topic: string): string {
  return `samsa-registry-${topic}`
}

/**
 * Creates the schemas topic if it is missing, and resolves with its ID. Rejects with `SettingsError` if it could lose
 * or reorder records.
 */
export async function prepareTopic(
  context: ServiceContext,
  admin: Admin,
  settings: StoreSettings,
): Promise<Uuid> {
  const { topic: name, groupId } = settings
  const found = (await admin.describeTopics([name])).get(name)!
  let { replicationFactor } = settings
  if (!found.ok && found.failure.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
    if (!settings.isEligible)
      throw new Error(`topic ${name} does not exist, and only an eligible instance creates it.`)
    // An empty topic would start at ID 1 again, beside instances that still serve the deleted one's schemas.
    if (((await describeGroup(admin, groupId))?.members.length ?? 0) > 0) {
      throw new Error(
        `topic ${name} does not exist, although group ${groupId} has running instances. Save their schemas with GET /schemas?deleted=true before you stop them.`,
      )
    }
    const transactions = await admin.listTransactions()
    if (transactions.some(({ transactionalId }) => transactionalId === transactionalIdOf(name))) {
      throw new Error(
        `topic ${name} does not exist, although a registry has used it. A new one would give its IDs to other schemas, so restore it from a copy. If no record or client needs the old IDs, run "samsa topic create ${name} --partitions 1 --config cleanup.policy=compact".`,
      )
    }
    replicationFactor = await chooseReplicationFactor(context, admin, settings)
  } else valueOf(found)
  const partitions = await ensureCompactedTopic(admin, {
    name,
    partitions: 1,
    replicationFactor,
    configs: replicationFactor >= 3 ? { 'min.insync.replicas': '2' } : {},
  }).catch((error: unknown) => {
    const isPolicy =
      error instanceof ClientError && error.code === 'CLIENT_REFUSED' && error.errorCode === 0
    if (!isPolicy) throw error
    const command = `samsa config alter --topic ${name} cleanup.policy=compact`
    throw new SettingsError(KEY, `${error.message} To do so, run "${command}"`, { cause: error })
  })
  if (partitions > 1) {
    throw new SettingsError(
      KEY,
      `topic ${name} has ${partitions} partitions, but the order of its records requires one. Set another name or, if the topic holds no schemas, run "samsa topic delete ${name}"`,
    )
  }
  return (await admin.describeTopic(name)).topicId
}

async function chooseReplicationFactor(
  { logger }: ServiceContext,
  admin: Admin,
  { topic, replicationFactor, isFactorSet }: StoreSettings,
): Promise<number> {
  const { brokers } = await admin.describeCluster()
  if (brokers.length >= replicationFactor) return replicationFactor
  if (isFactorSet) {
    throw new Error(
      `topic ${topic} needs ${replicationFactor} brokers, but the cluster has ${brokers.length} running. Start more, or lower ${KEY}.replication.factor.`,
    )
  }
  if (!brokers.every(({ host }) => isLoopbackHost(host))) {
    logger.log('warn', `creating the schemas topic with fewer than ${replicationFactor} replicas`, {
      topic,
      replicas: brokers.length,
    })
  }
  return brokers.length
}

/** Resolves with undefined if the group does not exist. */
export async function describeGroup(
  admin: Admin,
  groupId: string,
): Promise<GroupDescription | undefined> {
  const found = (await admin.describeGroups([groupId])).get(groupId)!
  const isMissing = !found.ok && found.failure.errorCode === ErrorCode.GROUP_ID_NOT_FOUND
  return isMissing ? undefined : valueOf(found)
}
