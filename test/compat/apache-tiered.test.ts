/** Compares tiered storage (KIP-405) with Apache Kafka's, operation by operation. */
import { beforeAll, expect, test } from 'vitest'
import { TargetBroker } from '../support/inputs/target-broker.ts'
import { addressOf, BothBrokers, type Outcomes } from './support/both-brokers.ts'
import { runRandomSequences } from './support/random-sequences.ts'
import { ComparedTopic, pickConfigs } from './tiered/compared-topic.ts'
import { fastTiering, listStoredOffsets } from './tiered/tier-settings.ts'
import { alterConfigs, type ConfigChange, TieredTopic } from './tiered/tiered-topic.ts'

const SEQUENCES = 20
const STEPS = 60

let both: BothBrokers
let brokers: Outcomes<TargetBroker>

beforeAll(async () => {
  const partitions = 'rlmm.config.remote.log.metadata.topic.num.partitions=1'
  both = await BothBrokers.start([...fastTiering, partitions], { isTiered: true })
  return () => both.dispose()
})

beforeAll(async () => {
  brokers = await both.each(async ({ bootstrap }) => {
    const broker = new TargetBroker(addressOf(bootstrap))
    await broker.coordinatorsReady()
    return broker
  })
})

test(
  'random operations on a tiered topic give the same offsets, records and errors',
  { timeout: 900_000 },
  async ({ annotate }) => {
    const counts: Record<string, number> = {}
    const count = (event: string): void => void (counts[event] = (counts[event] ?? 0) + 1)
    const topics: ComparedTopic[] = []
    const outcomes = await runRandomSequences(SEQUENCES, async (sequence) => {
      let topic = await ComparedTopic.create(sequence, brokers, count)
      for (let step = 0; step < STEPS && topic.isEqual; step++) {
        await topic.step()
        if (topic.model.difference === undefined && sequence.integer(80) > 0) continue
        await topic.delete()
        topics.push(topic)
        topic = await ComparedTopic.create(sequence, brokers, count)
        count('recreated')
      }
      if (topic.isEqual) await topic.finish()
      await topic.delete()
      topics.push(topic)
    })
    await annotate(JSON.stringify(counts))
    for (const {
      topics: { ours },
    } of topics)
      await expect.poll(() => listStoredOffsets(both.tiers.ours, ours.target.topicId)).toEqual([])
    expect(outcomes).toEqual(
      expect.arrayContaining([
        'Produce OUT_OF_ORDER_SEQUENCE_NUMBER',
        'Fetch OFFSET_OUT_OF_RANGE',
        'DeleteRecords NONE',
        'AlterConfigs INVALID_CONFIG',
        'ListOffsets -3 NONE',
      ]),
    )
    expect(Object.keys(counts)).toEqual(
      expect.arrayContaining([
        'read remote',
        'skipped a remote aborted batch',
        'found a remote record by time',
        'expired',
        'disabled',
        'enabled',
        'recreated',
      ]),
    )
  },
)

test('random configs of topics and brokers are rejected with the same messages', async () => {
  const names = { tiered: 'true', local: 'false' }
  for (const [name, value] of Object.entries(names))
    for (const broker of [brokers.theirs, brokers.ours])
      await TieredTopic.create(broker, name, { 'remote.storage.enable': value })
  const outcomes = await runRandomSequences(400, async (sequence) => {
    const topic = sequence.pick(['tiered', 'tiered', 'local', undefined])
    const picked = pickConfigs(sequence, 1 + sequence.integer(10))
    // Which of several malformed values is reported depends on the order of a hash map.
    if (picked['local.retention.bytes'] === '-3' && picked['remote.copy.lag.bytes'] === '-2') return
    const change = topic === undefined ? toBrokerConfigs(picked) : picked
    const theirs = await alterConfigs(brokers.theirs, topic, change, true)
    const ours = await alterConfigs(brokers.ours, topic, change, true)
    sequence.compare(topic ?? 'broker', change, { theirs, ours })
  })
  expect(outcomes).toEqual(expect.arrayContaining(['tiered INVALID_CONFIG', 'broker NONE']))
})

test('of two copy lags that are too long, both brokers report the same', async () => {
  const change = {
    'local.retention.ms': '1',
    'local.retention.bytes': '1',
    'remote.copy.lag.ms': '2',
    'remote.copy.lag.bytes': '2',
  }
  const alter = async (broker: TargetBroker): Promise<unknown> => {
    await TieredTopic.create(broker, 'lagging', { 'remote.storage.enable': 'true' })
    return [
      await alterConfigs(broker, 'lagging', change, true),
      await alterConfigs(broker, undefined, toBrokerConfigs(change), true),
    ]
  }
  expect(await alter(brokers.ours)).toEqual(await alter(brokers.theirs))
})

function toBrokerConfigs(change: ConfigChange): ConfigChange {
  const limits = Object.entries(change).filter(([name]) => /\.(ms|bytes)$/.test(name))
  return Object.fromEntries(limits.map(([name, value]) => [`log.${name}`, value]))
}
