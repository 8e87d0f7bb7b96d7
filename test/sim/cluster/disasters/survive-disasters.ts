import { partitionName } from '@samsa/base'
import { Consumer } from '@samsa/client'
import { checkHistory, describe } from '@samsa/testkit/history'
import { simulatedTools } from '../../support/simulated-node.ts'
import { TransactionLoad, transactionRules } from '../transactions/transaction-load.ts'
import { adminActions, Administrator } from './administrator.ts'
import { checkRecords, LOST_EVERYWHERE } from './check-records.ts'
import {
  DELETE_RETENTION_MS,
  type DisasterPartition,
  type DisasterWorld,
  REPLICAS,
  shuffled,
} from './disaster-world.ts'
import { diskActions, DiskTamperer, DURING_MOVE } from './disks.ts'
import { ElectionWatch } from './election-watch.ts'
import { checkRecoveries, recoveryKinds } from './recoveries.ts'
import { DisasterRound, roundActions } from './round.ts'
import { type StoredLog, type StoredRecord, textOf } from './stored-logs.ts'
import { TransactionLosses } from './transaction-losses.ts'
import { Ledger, ledgerWorkload } from './writers.ts'

/**
 * Probability of simulating another outage on the same cluster. Later outages can restore older disk snapshots, and
 * find files left by earlier ones.
 */
const NEXT_ROUND_CHANCE = 0.3
const HEALTHY_MS_MAX = 60_000
const RUN_MS_MAX = 600_000
const COPIED_AGAIN = 'a follower copies a compacted log again'

/** Events that must occur at least once across a multi-seed run; otherwise they are untested. */
export const expectedEvents: readonly string[] = [
  ...[adminActions, diskActions, roundActions, recoveryKinds].flatMap((it) => Object.values(it)),
  DURING_MOVE,
  LOST_EVERYWHERE,
  COPIED_AGAIN,
]

/**
 * Runs one simulation of outages under client load, then checks the results. Throws on the first violated
 * guarantee.
 */
export async function surviveDisasters(world: DisasterWorld): Promise<void> {
  const tools = simulatedTools()
  const watch = new ElectionWatch(world, tools)
  const disks = new DiskTamperer(world, tools)
  const admin = new Administrator(world, disks)
  const { onWarning } = world
  world.onWarning = (node, message) => {
    if (message.startsWith('copying a compacted partition again')) world.countEvent(COPIED_AGAIN)
    onWarning?.(node, message)
  }
  const results = await world.simulation.complete(() => runRounds(world, admin, disks), RUN_MS_MAX)
  const allChanges = watch.committedChanges()
  for (const result of results) {
    const changes = allChanges.filter(({ partition }) => partition === result.ledger.partition)
    const recoveries = checkRecoveries(world, changes, tools)
    checkRecords(world, { ...result, recoveries }, tools)
  }
}

interface Result {
  readonly ledger: Ledger
  readonly consumed: StoredLog
  readonly replicas: readonly number[]
}

async function runRounds(
  world: DisasterWorld,
  admin: Administrator,
  disks: DiskTamperer,
): Promise<Result[]> {
  // A simulated host is already running when it is created, so kill it before the first start.
  for (const node of world.nodes) node.kill('process')
  for (const node of world.nodes) admin.start(node, true)
  await world.awaitHealthy('after startup', HEALTHY_MS_MAX)
  await createTopics(world)
  const ledgers = world.partitions.map((partition) => new Ledger(partition))
  const writers = ledgers.map((ledger) =>
    world.client(ledger.partition.name, ledgerWorkload(ledger)),
  )
  const load = world.hasTransactions ? new TransactionLoad(world) : undefined
  const losses = load && new TransactionLosses(world, simulatedTools())
  if (load !== undefined) await load.start(REPLICAS)
  do await new DisasterRound(world, admin, disks).run()
  while (world.random.chance(NEXT_ROUND_CHANCE))
  // Wait until tombstones expire. If compaction failed to remove a deleted key's value, that value then reappears.
  await world.pause(3 * DELETE_RETENTION_MS)
  await Promise.all(writers.map((writer) => writer.finish()))
  await world.awaitHealthy('at the end', HEALTHY_MS_MAX)
  if (load !== undefined) await finishTransactions(world, load, losses!.findLost())
  const results = await Promise.all(ledgers.map((ledger) => readResult(world, ledger)))
  world.close()
  await Promise.all(world.brokers.map((node) => node.stop()))
  return results
}

/**
 * Runs the simulation's final transaction checks. If the injected failure destroyed data, checks only that new
 * transactions work. Otherwise checks all transactional guarantees.
 */
async function finishTransactions(
  world: DisasterWorld,
  load: TransactionLoad,
  lost: string | undefined,
): Promise<void> {
  world.countEvent(
    `transactions go through a disaster that destroys ${lost === undefined ? 'none' : 'some'} of their data`,
  )
  if (lost !== undefined) world.trace(`CHECK the batch of ${lost} is lost`)
  await load.finish(lost !== undefined)
  if (lost !== undefined) return
  const report = checkHistory(world.history, transactionRules)
  const anomalies = describe(report, (index) => world.history[index], 2)
  if (anomalies.length > 0) throw new Error(anomalies.join('\n'))
  load.checkCopies()
}

async function createTopics(world: DisasterWorld): Promise<void> {
  const { admin, brokers, random } = world
  const topics = [
    { name: 'plain', isCompacted: false, minInsyncReplicas: 2 },
    { name: 'single', isCompacted: false, minInsyncReplicas: 1 },
    { name: 'compacted', isCompacted: true, minInsyncReplicas: random.between(1, 2) },
  ]
  for (const { isCompacted, minInsyncReplicas, name: topic } of topics) {
    const replicas = shuffled(random, brokers).slice(0, random.chance(0.2) ? 2 : 3)
    const configs = {
      'min.insync.replicas': `${minInsyncReplicas}`,
      'segment.ms': isCompacted ? '800' : '8000',
      ...(isCompacted && {
        'cleanup.policy': 'compact',
        'delete.retention.ms': `${DELETE_RETENTION_MS}`,
        'min.cleanable.dirty.ratio': random.pick(['0', '0.2']),
      }),
    }
    const assignment = [replicas.map(({ id }) => id)]
    const { topicId } = await admin.createTopic({ name: topic, assignment, configs })
    const name = partitionName(topic, 0)
    world.partitions.push({ topic, partition: 0, name, topicId, isCompacted, minInsyncReplicas })
  }
}

async function readResult(world: DisasterWorld, ledger: Ledger): Promise<Result> {
  const { partitions } = await world.admin.describeTopic(ledger.partition.topic)
  const consumed = await consume(world, ledger.partition)
  return { ledger, consumed, replicas: partitions[0]!.replicas }
}

async function consume(
  { operator }: DisasterWorld,
  { partition, topic }: DisasterPartition,
): Promise<StoredLog> {
  const consumer = new Consumer({ ...operator.options, offsetReset: 'earliest' })
  await consumer.assign([{ topic, partition }])
  const records = new Map<number, StoredRecord>()
  for await (const polled of consumer.readToEnd()) {
    for (const { key, offset, value } of polled) {
      records.set(offset, { offset, key: textOf(key), value: value && textOf(value) })
    }
  }
  const endOffset = consumer.position({ topic, partition })
  await consumer.close()
  return { records, endOffset }
}
