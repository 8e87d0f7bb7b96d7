import { formatCount, partitionNameOf } from '@samsa/base'
import {
  type Admin,
  mostCompleteReplicas,
  type PartitionDescription,
  type ReplicaLogEnd,
} from '@samsa/client'
import { resolveTopics, regexOption } from '../admin/resolve-topics.ts'
import { choosePartitions, type ChosenPartition } from '../admin/choose-partitions.ts'
import { confirmationOptions, confirmOrThrow } from '../admin/confirm.ts'
import { Failures } from '../admin/failures.ts'
import { pollUntil } from '../admin/poll-until.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag, optionalWords } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, list, nullable, number, object, string } from '../frame/shape.ts'
import { table } from '../frame/table.ts'
import { UsageError } from '../frame/usage-error.ts'
import { partitionList } from '../records/partition-list.ts'

/**
 * Partitions per ElectLeaders request. Stays well below the controller's limit of 10,000 metadata records per
 * request.
 */
const PARTITIONS_PER_REQUEST_MAX = 1000
/** How long to wait for a broker's metadata to show the newly elected partition leaders. */
const VISIBLE_MS_MAX = 10_000

const json = list(
  'partitions of the named topics; with --all, only those that need an election',
  object('', {
    topic: string('', 'orders'),
    partition: number('', 0),
    needsElection: boolean('', true),
    previousLeader: nullable(
      number('broker ID of the previous leader; null if the partition had none', 3),
    ),
    leader: nullable(
      number(
        'broker ID of the new leader (with --dry-run, the expected leader); null if there is none',
        1,
      ),
    ),
    replicas: list(
      'replica states before the election',
      object('', {
        nodeId: number('', 1),
        isInSync: boolean('', false),
        lastEpoch: nullable(number("last leader epoch in the replica's log; null if unknown", 4)),
        logEndOffset: nullable(
          number("the replica's log end offset; null if the replica is offline", 200),
        ),
        hasLostRecords: boolean(
          "true if the replica's broker detected missing records or has a new disk",
          false,
        ),
      }),
    ),
  }),
)

type Election = (typeof json)['example'][number]

export const partitionElectCommand: Command = command({
  words: {
    topics: optionalWords('TOPIC', 'topic names', {
      option: { name: 'topic', short: 't' },
      completes: 'topic',
    }),
  },
  options: {
    all: flag({ about: 'elect leaders in all topics, including internal ones' }),
    regex: regexOption,
    partition: partitionList({
      short: 'p',
      value: 'N',
      about: 'elect leaders only for these partitions, such as 0 or 0,2',
    }),
    preferred: flag({
      about:
        "make each partition's first replica its leader, if that replica is in the ISR (default)",
    }),
    unclean: flag({
      about:
        'elect leaders for offline partitions without waiting for their offline replicas; can lose records',
    }),
    ...confirmationOptions,
    ...outputOption,
    ...brokerOptions,
  },
  notes: `An unclean election picks the online replica with the most complete log: the highest last leader epoch, then the
highest log end offset. Records that exist only on offline replicas are lost, so on a terminal the command asks for
confirmation. If any of the partition's brokers or the controllers run Apache Kafka, or ELR is disabled, the first
online replica is picked.`,
  examples: [
    { line: 'samsa partition elect --all' },
    { line: 'samsa partition elect --all --unclean --dry-run' },
    { line: 'samsa partition elect orders --partition 0 --unclean' },
  ],
  json,

  async run({ words, options, terminal }) {
    const { all, unclean: isUnclean, 'dry-run': isDryRun } = options
    if (all === words.topics.length > 0)
      throw new UsageError('specify either topic names or --all.')
    if (isUnclean && options.preferred)
      throw new UsageError('--preferred and --unclean cannot be used together.')
    const failures = new Failures()
    const elections = await withAdmin(terminal, options, async (admin) => {
      const topics = all
        ? await admin.listTopics()
        : await resolveTopics(admin, words.topics, options.regex, failures)
      const chosen = choosePartitions(topics, options.partition, all ? new Failures() : failures)
      const shown = chosen.filter((partition) => !all || needsElection(partition, isUnclean))
      const planned = await planElections(admin, shown, isUnclean)
      const needed = planned.filter((election) => election.needsElection)
      if (isDryRun || needed.length === 0) return planned
      const question = `Elect unclean leaders for ${formatCount(needed.length, 'partition')}? Records that exist only on offline replicas will be lost.`
      await confirmOrThrow(terminal, question, options.yes || !isUnclean)
      const leaders = await elect(admin, needed, isUnclean, failures)
      return planned.map((election) => ({
        ...election,
        leader: leaders.get(partitionNameOf(election)) ?? election.previousLeader,
      }))
    })
    await show(terminal, options.output, json, elections, isDryRun ? planText : resultText)
    failures.throwAny()
    return ExitCode.done
  },
})

function needsElection({ leaderId, replicas }: PartitionDescription, isUnclean: boolean): boolean {
  return isUnclean ? leaderId < 0 : leaderId !== replicas[0]
}

async function planElections(
  admin: Admin,
  partitions: readonly ChosenPartition[],
  isUnclean: boolean,
): Promise<readonly Election[]> {
  const online = partitions.flatMap(({ topic, partition, replicas, offlineReplicas }) =>
    replicas
      .filter((brokerId) => !offlineReplicas.includes(brokerId))
      .map((brokerId) => ({ topic, partition, brokerId })),
  )
  const outcomes = await admin.describeReplicaLogs(online)
  const logs = new Map<string, ReplicaLogEnd>()
  for (const [index, replica] of online.entries()) {
    const outcome = outcomes[index]!
    if (outcome.ok) logs.set(`${partitionNameOf(replica)} ${replica.brokerId}`, outcome.value)
  }
  return partitions.map((partition) =>
    planElection(partition, isUnclean, (id) => logs.get(`${partitionNameOf(partition)} ${id}`)),
  )
}

function planElection(
  chosen: ChosenPartition,
  isUnclean: boolean,
  logOf: (nodeId: number) => ReplicaLogEnd | undefined,
): Election {
  const { topic, partition, leaderId, inSyncReplicas } = chosen
  const replicas = chosen.replicas.map((nodeId) => ({ nodeId, log: logOf(nodeId) }))
  const previousLeader = leaderId < 0 ? null : leaderId
  const candidate = isUnclean
    ? mostCompleteReplicas(replicas)[0]
    : replicas.slice(0, 1).find(({ nodeId }) => inSyncReplicas.includes(nodeId))
  const isNeeded = needsElection(chosen, isUnclean)
  return {
    topic,
    partition,
    needsElection: isNeeded,
    previousLeader,
    leader: isNeeded ? (candidate?.nodeId ?? previousLeader) : previousLeader,
    replicas: replicas.map(({ nodeId, log }) => ({
      nodeId,
      isInSync: inSyncReplicas.includes(nodeId),
      lastEpoch: log === undefined || log.lastEpoch < 0 ? null : log.lastEpoch,
      logEndOffset: log?.logEndOffset ?? null,
      hasLostRecords: log?.isIntact === false,
    })),
  }
}

/** Runs the elections, waits until the metadata shows them, and returns the leaders by partition name. */
async function elect(
  admin: Admin,
  needed: readonly Election[],
  isUnclean: boolean,
  failures: Failures,
): Promise<ReadonlyMap<string, number>> {
  const elected: Election[] = []
  for (let first = 0; first < needed.length; first += PARTITIONS_PER_REQUEST_MAX) {
    const batch = needed.slice(first, first + PARTITIONS_PER_REQUEST_MAX)
    const outcomes = await (isUnclean
      ? admin.electUncleanLeaders(batch)
      : admin.electPreferredLeaders(batch))
    for (const [index, election] of batch.entries()) {
      const what = `cannot elect a leader for partition ${partitionNameOf(election)}`
      if (failures.take(what, outcomes[index]!) !== undefined) elected.push(election)
    }
  }
  let leaders = new Map<string, number>()
  await pollUntil(VISIBLE_MS_MAX, async () => {
    const partitions = choosePartitions(await admin.listTopics(), [], failures)
    const led = partitions.filter((partition) => !needsElection(partition, isUnclean))
    leaders = new Map(led.map((partition) => [partitionNameOf(partition), partition.leaderId]))
    const late = elected.map(partitionNameOf).find((name) => !leaders.has(name))
    return (
      late &&
      `the controller elected a leader for partition ${late}, but the broker's metadata does not show the new leader yet: see "samsa status".`
    )
  })
  return leaders
}

const NOTHING_TO_DO = 'No partition needs an election.\n'

function planText(elections: readonly Election[]): string {
  if (elections.length === 0) return NOTHING_TO_DO
  const rows = elections.flatMap((election) =>
    election.replicas.map((replica) => [
      partitionNameOf(election),
      replica.nodeId,
      replica.lastEpoch,
      replica.logEndOffset,
      replicaState(election, replica),
    ]),
  )
  const changes = elections.filter(({ leader, previousLeader }) => leader !== previousLeader)
  const summary = elections.some((election) => election.needsElection)
    ? `Would elect a leader for ${formatCount(changes.length, 'partition')}.\n`
    : NOTHING_TO_DO
  return `${table(['PARTITION', 'BROKER', '>LAST EPOCH', '>LOG END', 'STATE'], rows)}${summary}`
}

function replicaState(
  { leader, previousLeader }: Election,
  { nodeId, isInSync, logEndOffset, hasLostRecords }: Election['replicas'][number],
): string {
  const role = nodeId === previousLeader ? 'leader' : isInSync ? 'in ISR' : 'online'
  return [
    logEndOffset === null ? 'offline' : role,
    ...(hasLostRecords ? ['has lost records'] : []),
    ...(nodeId === leader && leader !== previousLeader ? ['would be elected'] : []),
  ].join(', ')
}

function resultText(elections: readonly Election[]): string {
  if (!elections.some((election) => election.needsElection)) return NOTHING_TO_DO
  return elections
    .filter(({ leader, previousLeader }) => leader !== previousLeader)
    .map((election) => `Elected broker ${election.leader} for ${partitionNameOf(election)}.\n`)
    .join('')
}
