import { forEachLimited } from '@samsa/base'
import {
  type Admin,
  type ClientError,
  type KnownTopic,
  type ProducerOptions,
  valueOf,
} from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { RestoreError, START_OVER } from './errors.ts'
import type { RestoreSource } from './plan-partition.ts'
import { PARALLEL_PARTITIONS, type RestorePlan, type SourceTopic } from './plan.ts'
import { type PartitionWrite, verifyPartition, writePartition } from './write-partition.ts'

type Configs = Readonly<Record<string, string>>

/**
 * The configs of a topic until its restore is complete. They keep producers and retention away, and mark the topic
 * as one that a restore may continue.
 */
const WHILE_RESTORING: Configs = {
  'max.message.bytes': '1',
  'retention.bytes': '-1',
  'retention.ms': '-1',
}
/** Brokers accept this config only together with the final retention, so it is set last. */
const COPY_DISABLE = 'remote.log.copy.disable'
/** A restore waits for the uploads, so the brokers must not delay them. */
const NO_COPY_LAG: Configs = { 'remote.copy.lag.ms': '0' }
const TIERING_KEY = /^(remote\.|local\.retention\.)/
const TIERED = 'remote.storage.enable'

const isTrue = (text: string | null | undefined): boolean => text?.trim().toLowerCase() === 'true'

export interface NewRestoredTopic {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor?: number
  readonly configs: Configs
}

/**
 * Returns the configs of the restored topic. The old brokers' defaults are unknown, and the new ones' could delete
 * the records at once, so retention is unlimited unless the topic had its own.
 */
export function chooseConfigs({ configs }: SourceTopic, overrides: Configs): Configs {
  const stored = Object.entries(configs ?? {}).filter(
    ([key]) => !key.endsWith('.throttled.replicas'),
  )
  return {
    [TIERED]: 'true',
    'retention.bytes': '-1',
    'retention.ms': '-1',
    ...Object.fromEntries(stored),
    ...overrides,
  }
}

/** Leaves out the configs of tiered storage if the cluster lacks it, or an unfinished restore began without it. */
export async function fitToCluster(
  admin: Admin,
  topic: NewRestoredTopic,
): Promise<NewRestoredTopic> {
  const created = (await admin.createTopics([topic], { validateOnly: true })).get(topic.name)!
  if (created.ok) return topic
  const isLocal =
    created.failure.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS
      ? !isTrue((await readConfigs(admin, topic.name)).get(TIERED))
      : isTieringDisabled(created.failure)
  const kept = Object.entries(topic.configs).filter(([key]) => !TIERING_KEY.test(key))
  return isLocal ? { ...topic, configs: Object.fromEntries(kept) } : topic
}

const isTieringDisabled = ({ errorCode, message }: ClientError): boolean =>
  errorCode === ErrorCode.INVALID_CONFIG && /tiered storage/i.test(message)

async function readConfigs(
  admin: Admin,
  name: string,
): Promise<ReadonlyMap<string, string | null>> {
  const keys = [...Object.keys(WHILE_RESTORING), TIERED]
  const entries = valueOf((await admin.describeConfigs([{ type: 'topic', name, keys }]))[0]!)
  return new Map(entries.map((entry) => [entry.name, entry.value]))
}

export interface Target {
  /** The topic, if it is an unfinished restore. */
  readonly existing: KnownTopic | undefined
  readonly replicationFactor: number
}

/** Checks that the topic can be created, or is an unfinished restore. It changes nothing. */
export async function checkTarget(admin: Admin, topic: NewRestoredTopic): Promise<Target> {
  const { name, configs } = topic
  if (configs['cleanup.policy']?.includes('compact'))
    throw new RestoreError('Compact the topic after its restore, not with --config.')
  const created = (await admin.createTopics([topic], { validateOnly: true })).get(name)!
  if (created.ok) return { existing: undefined, replicationFactor: created.value.replicationFactor }
  if (created.failure.errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) throw created.failure
  const existing = await admin.describeTopic(name)
  const current = await readConfigs(admin, name)
  if (Object.entries(WHILE_RESTORING).some(([key, value]) => current.get(key) !== value))
    throw new RestoreError(
      `Topic ${name} already exists, and is not an unfinished restore. Choose another name with --as.`,
    )
  if (isTrue(current.get(TIERED)) && !isTrue(configs[TIERED]))
    throw new RestoreError(
      `The unfinished restore of topic ${name} is tiered, and ${TIERED}=false would delete restored records. ${START_OVER}`,
    )
  if (existing.partitions.length === topic.partitions)
    return { existing, replicationFactor: existing.partitions[0]!.replicas.length }
  throw new RestoreError(
    `The unfinished restore of topic ${name} has ${existing.partitions.length} partitions, not ${topic.partitions}. ${START_OVER}`,
  )
}

export interface Restore {
  readonly from: RestoreSource
  readonly plan: RestorePlan
  readonly topic: NewRestoredTopic
  readonly admin: Admin
  readonly client: ProducerOptions
  /** False if the uploads wait for a repair, which would delete the segments that are being restored. */
  readonly waitsForUploads?: boolean
  onProgress(partition: number, endOffset: number, isWaiting: boolean): void
}

/** Creates the topic or continues its restore. The configs are set last, so any earlier failure can be resumed. */
export async function restoreTopic(restore: Restore): Promise<void> {
  const { admin, plan, topic } = restore
  const { name, configs } = topic
  const temporary = { ...WHILE_RESTORING, ...NO_COPY_LAG }
  const { [COPY_DISABLE]: _, ...early } = { ...configs, ...temporary }
  const { existing } = await checkTarget(admin, topic)
  const { topicId } = existing ?? (await admin.createTopic({ ...topic, configs: early }))
  const writes = plan.partitions.map((ofPartition): PartitionWrite => {
    const { partition } = ofPartition
    return {
      ...restore,
      plan: ofPartition,
      target: { topic: name, topicId, partition },
      onProgress: (endOffset, isWaiting) => restore.onProgress(partition, endOffset, isWaiting),
    }
  })
  const verifiedEnds = new Map<PartitionWrite, number>()
  if (existing !== undefined) {
    await forEachLimited(writes, PARALLEL_PARTITIONS, async (write) => {
      verifiedEnds.set(write, await verifyPartition(write))
    })
    // Another process may have finished the restore meanwhile, and the topic must then stay open.
    const set = Object.fromEntries(
      Object.entries(early).filter(([key]) => !(key in WHILE_RESTORING)),
    )
    valueOf((await admin.alterConfigs([{ type: 'topic', name, set }]))[0]!)
  }
  await forEachLimited(writes, PARALLEL_PARTITIONS, (write) =>
    writePartition(write, verifiedEnds.get(write) ?? 0),
  )
  await commitOffsets(restore)
  const remove = Object.keys(temporary).filter((key) => !(key in configs))
  valueOf((await admin.alterConfigs([{ type: 'topic', name, set: configs, remove }]))[0]!)
}

/** Keeps an offset that a group has already committed in the new cluster. */
async function commitOffsets({ admin, plan, topic: { name: topic } }: Restore): Promise<void> {
  const byGroup = Map.groupBy(plan.groupOffsets, ({ groupId }) => groupId)
  const failures: string[] = []
  for (const [groupId, current] of await admin.listGroupOffsets([...byGroup.keys()])) {
    const committed = (current.ok ? current.value : []).filter((it) => it.topic === topic)
    const offsets = byGroup
      .get(groupId)!
      .filter(({ partition }) => !committed.some((it) => it.partition === partition))
      .map(({ partition, offset, metadata }) => ({ topic, partition, offset, metadata }))
    const outcomes = current.ok ? await admin.alterGroupOffsets(groupId, offsets) : [current]
    const failed = outcomes.find((outcome) => !outcome.ok)
    if (failed !== undefined) failures.push(`Group ${groupId}: ${failed.failure.message}`)
  }
  if (failures.length === 0) return
  const advice =
    "The records are restored, but not these groups' offsets. Stop their members and run the restore again, or add --skip-groups."
  throw new RestoreError([...failures, advice].join('\n'))
}
