/** Measures how fast a share group works off a backlog. */
import { randomUUID } from 'node:crypto'
import type { KnownTopic } from '@samsa/client'
import { eventually } from '@samsa/test/eventually'
import {
  assignRoundRobin,
  createBenchTopic,
  OPERATION_MS_MAX,
  withAdmin,
} from '../cluster/clients.ts'
import type { ComparedBroker } from '../compare/compared-brokers.ts'
import { Connections, quantile } from '../coordinators/context.ts'
import { withRunning } from '../coordinators/groups.ts'
import { addressOf } from '../saturate/options.ts'
import { cpuSecondsOf, jitSecondsOf } from '../saturate/process-stats.ts'
import { fill } from '../starts/served-topic.ts'
import { FetchingMember } from './fetching-member.ts'
import { createGroup } from './groups.ts'

const PARTITIONS = 12
const RECORD_BYTES = 100
/** About 11 KB, below the Java producer's default `batch.size`. */
const BATCH_RECORDS = 100
const BACKLOG_RECORDS = 18_000_000
/** A round ends after this part of the backlog, before the first partitions are empty. */
const BACKLOG_SHARE_MAX = 0.7

export interface RateLoad {
  readonly members: number
  readonly fetchBytesMax: number
}

export interface RateRound {
  readonly recordsPerSecond: number
  readonly cpuMsPer1000: number
  /** The p99 of a ShareFetch with its acknowledgements, including any wait for records. */
  readonly fetchP99Ms: number
}

export function createBacklog({ bootstrap }: ComparedBroker): Promise<KnownTopic> {
  return withAdmin(bootstrap, async (admin) => {
    const { brokers } = await admin.describeCluster()
    const assignment = assignRoundRobin([brokers[0]!.nodeId], PARTITIONS, 1)
    const name = await createBenchTopic(admin, assignment, {})
    const batches = BACKLOG_RECORDS / PARTITIONS / BATCH_RECORDS
    await fill(addressOf(bootstrap).port, name, PARTITIONS, batches, RECORD_BYTES, BATCH_RECORDS)
    return admin.describeTopic(name)
  })
}

/** Lets a new group accept records from the start of the topic. The time to join is not measured. */
export async function measureRate(
  broker: ComparedBroker,
  topic: KnownTopic,
  load: RateLoad,
  seconds: number,
): Promise<RateRound> {
  await using connections = new Connections(broker)
  const groupId = await createGroup(broker.bootstrap, `rate-${randomUUID()}`)
  await connections.findCoordinators([groupId])
  const coordinator = await connections.open(broker.bootstrap)
  const members: FetchingMember[] = []
  while (members.length < load.members) {
    const leader = await connections.open(broker.bootstrap)
    members.push(new FetchingMember({ ...load, groupId, topic, coordinator, leader }))
  }
  const isAssigned = (): true | undefined =>
    (members.every(({ assigned }) => assigned.length > 0) &&
      new Set(members.flatMap(({ assigned }) => assigned)).size === PARTITIONS) ||
    undefined
  let round: RateRound | undefined
  await withRunning(members, 0, async () => {
    await eventually('all members have partitions', isAssigned, OPERATION_MS_MAX)
    round = await runFetches(broker, members, seconds)
  })
  return round!
}

async function runFetches(
  { pid }: ComparedBroker,
  members: readonly FetchingMember[],
  seconds: number,
): Promise<RateRound> {
  // A JVM keeps compiling for minutes on few cores, which is not the cost of a share group.
  const cpuSeconds = (): number => cpuSecondsOf(pid) - jitSecondsOf(pid)
  const fetchesMs: number[] = []
  let start: { readonly ms: number; readonly cpuSeconds: number } | undefined
  let accepted = 0
  let result: RateRound | undefined
  const run = async (member: FetchingMember): Promise<void> => {
    while (result === undefined) {
      const sentMs = performance.now()
      const count = await member.fetch()
      const nowMs = performance.now()
      // The clock starts with the first acceptance, so it excludes the loading of the share partitions.
      if (start === undefined) {
        if (count > 0) start = { ms: nowMs, cpuSeconds: cpuSeconds() }
        continue
      }
      accepted += count
      fetchesMs.push(nowMs - sentMs)
      const elapsedMs = nowMs - start.ms
      if (elapsedMs < seconds * 1000 && accepted < BACKLOG_SHARE_MAX * BACKLOG_RECORDS) continue
      result ??= {
        recordsPerSecond: (1000 * accepted) / elapsedMs,
        cpuMsPer1000: (1e6 * (cpuSeconds() - start.cpuSeconds)) / accepted,
        fetchP99Ms: quantile(fetchesMs, 0.99),
      }
    }
  }
  await Promise.all(members.map(run))
  return result!
}
