/** Checks that the chosen topics' objects exist, and gives the topics their names and configs in the target cluster. */
import { forEachLimited } from '@samsa/base'
import { BatchView, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { BackupError } from '../errors.ts'
import type { Configs, TopicBackup } from '../format/manifest.ts'
import type { TopicToRestore } from '../restore/index.ts'
import type { Choice, ChosenTopic } from './choose-topics.ts'
import type { Findings } from './findings.ts'
import {
  describeLoss,
  listRanges,
  PARALLEL_READS,
  toPartitionToRestore,
} from './partition-source.ts'
import { chooseConfigs, extendRetentionMs, retentionMsOf } from './topic-configs.ts'

const UNLIMITED: Configs = { 'retention.ms': '-1', 'retention.bytes': '-1' }

export interface NamedTopic extends ChosenTopic {
  /** The name in the target cluster. */
  readonly name: string
  readonly keepsConfigs?: boolean
}

export interface PreparedTopic extends TopicToRestore {
  readonly chosen: ChosenTopic
  /** The topic's `retention.ms` in the backup, if the restore extends it. */
  readonly originalRetentionMs: number | null
  /** Set unless the user has chosen the retention, or the topic deletes no records by their age. */
  readonly expiry: { readonly oldestMs: number; readonly retentionMs: number } | undefined
}

const overridesOf = ({ options }: Pick<Choice, 'options'>, topic: NamedTopic): Configs =>
  topic.keepsConfigs ? {} : (options.configs ?? {})

export async function prepareTopics(
  choice: Choice,
  topics: readonly NamedTopic[],
  defaults: Configs,
): Promise<PreparedTopic[]> {
  const { options, findings } = choice
  const { store, isForDevelopment = false } = options
  const onDamage = (sentence: string): void => {
    if (!options.acceptsDamage)
      throw new BackupError(
        'BACKUP_DAMAGED',
        `${sentence} Repair the object, or add --accept-damage to continue without these records.`,
      )
    findings.damage.add(sentence)
  }
  return (await measureTopics(choice, topics)).map(
    ({ chosen, sizeBytes, retentionMs, oldestMs }) => {
      const { name, topic, partitions, keepsConfigs = false } = chosen
      const ageMs = options.client.clock.wallMs() - oldestMs
      const longerMs = retentionMs === undefined ? undefined : extendRetentionMs(retentionMs, ageMs)
      const mayExtend =
        retentionMs !== undefined && !('retention.ms' in overridesOf(choice, chosen))
      const isExtended = mayExtend && longerMs !== undefined
      if (isExtended) findings.addNote(describeExtension(retentionMs), name)
      else if (longerMs !== undefined)
        findings.addNote('The given retention.ms deletes records soon after the restore in', name)
      addServiceNotes(topic, findings)
      return {
        chosen,
        name,
        sizeBytes,
        keepsConfigs,
        partitionCount: partitions.length,
        replicationFactor: isForDevelopment ? 1 : topic.replicationFactor,
        originalRetentionMs: isExtended ? retentionMs : null,
        expiry: mayExtend ? { oldestMs, retentionMs: longerMs ?? retentionMs } : undefined,
        configs: {
          ...chooseConfigs(topic, defaults),
          ...(isExtended && { 'retention.ms': String(longerMs) }),
          ...(isForDevelopment && UNLIMITED),
        },
        partitions: () =>
          Promise.resolve(partitions.map((it) => toPartitionToRestore(store, it, onDamage))),
      }
    },
  )
}

const describeExtension = (retentionMs: number): string =>
  `retention.ms is raised to keep the oldest records for another day. Once consumers have caught up, run "samsa config alter --topic NAME retention.ms=${retentionMs}" for`

/** Records age during a long restore. Returns new configs for the topics whose planned retention no longer keeps them. */
export function extendRetentionAgain(
  topics: readonly PreparedTopic[],
  nowMs: number,
  findings: Findings,
): Map<string, Configs> {
  const changes = new Map<string, Configs>()
  for (const { name, expiry, originalRetentionMs } of topics) {
    const longerMs = expiry && extendRetentionMs(expiry.retentionMs, nowMs - expiry.oldestMs)
    if (longerMs === undefined) continue
    changes.set(name, { 'retention.ms': String(longerMs) })
    findings.addNote(describeExtension(originalRetentionMs ?? expiry!.retentionMs), name)
  }
  return changes
}

/** Lists each partition's objects, and reads the header of its first batch if the topic has a retention time. */
async function measureTopics({ options, findings }: Choice, topics: readonly NamedTopic[]) {
  const { store } = options
  const totals = topics.map((chosen) => ({
    chosen,
    sizeBytes: 0,
    oldestMs: Infinity,
    retentionMs: options.isForDevelopment
      ? undefined
      : retentionMsOf(chosen.topic, overridesOf({ options }, chosen)),
  }))
  const partitions = totals.flatMap((total) =>
    total.chosen.partitions.map((source) => ({ total, source })),
  )
  let checked = 0
  await forEachLimited(partitions, PARALLEL_READS, async ({ total, source }) => {
    const ranges = await listRanges(store, source)
    for (const range of ranges) {
      if (range.object === undefined) findings.damage.add(describeLoss(source, range))
      else total.sizeBytes += range.object.sizeBytes
    }
    options.onChecked?.(++checked, partitions.length)
    const first = ranges.find((it) => (it.object?.sizeBytes ?? 0) >= RECORD_BATCH_OVERHEAD)?.object
    if (first === undefined || total.retentionMs === undefined) return
    const header = await store.objects.read(first.key, {
      position: 0,
      sizeBytes: RECORD_BATCH_OVERHEAD,
    })
    const timestamp = Number(new BatchView(header).maxTimestampWide)
    if (timestamp >= 0) total.oldestMs = Math.min(total.oldestMs, timestamp)
  })
  return totals
}

function addServiceNotes({ name }: TopicBackup, findings: Findings): void {
  if (/connect.*configs?$/.test(name))
    findings.addNote(
      'Connect workers that use these topics start the restored connectors, which reach the same external systems as before',
      name,
    )
  if (/^mm2-|\.checkpoints\.internal$/.test(name))
    findings.addNote(
      'Restored topics have new topic IDs, so a mirror treats them as recreated, and can copy their records again. Its state is in',
      name,
    )
}
