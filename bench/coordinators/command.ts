import { parseArgs } from 'node:util'
import { assignRoundRobin, whenInSync, withAdmin } from '../cluster/clients.ts'
import {
  NODE_IDS,
  startApacheCluster,
  startSamsaCluster,
  withCleanUp,
} from '../cluster/clusters.ts'
import { Measurements } from '../cluster/figures.ts'
import { describeSetup } from '../compare/markdown.ts'
import { parseNumberOption } from '../number-option.ts'
import type { CoordinatorsContext } from './context.ts'
import { measureHeartbeats, measureJoins } from './groups.ts'
import { measureCommits, measureTakeover } from './offsets.ts'
import { measureRebalances } from './rebalances.ts'
import { measureTransactions } from './transactions.ts'

const USAGE = `usage: pnpm bench compare-coordinators [transactions] [commits] [takeover] [joins] [heartbeats] [rebalances]
Measures the transaction and group coordinators of a three-node Apache Kafka cluster, then of a Samsa cluster.
  --side NAME        measure only samsa or only apache
  --seconds N        duration of each of the three rounds of a load (5)
  --warm-seconds N   duration of each load before it is measured (30)
  --profile DIR      Samsa writes one .cpuprofile per thread to DIR on shutdown`

const WIDE_PARTITIONS = 1000

/**
 * Restores Apache Kafka's default broker configs, which the development setups of both Samsa and Kafka override.
 * Only the initial rebalance delay stays off.
 */
const SETTINGS = [
  'group.initial.rebalance.delay.ms=0',
  'group.consumer.assignment.interval.ms=1000',
  'group.consumer.heartbeat.interval.ms=5000',
  'group.consumer.min.heartbeat.interval.ms=5000',
  'offsets.topic.num.partitions=50',
  'offsets.topic.replication.factor=3',
  'transaction.state.log.num.partitions=50',
  'transaction.state.log.replication.factor=3',
  'transaction.state.log.min.isr=2',
]

const cases = new Map<string, (context: CoordinatorsContext) => Promise<void>>([
  ['transactions', measureTransactions],
  ['takeover', measureTakeover],
  ['commits', measureCommits],
  ['joins', measureJoins],
  ['heartbeats', measureHeartbeats],
  ['rebalances', measureRebalances],
])

/** `pnpm bench compare-coordinators`: prints one table with each measurement and its goal. */
export async function compareCoordinators(args: readonly string[]): Promise<void> {
  const { positionals, values } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      side: { type: 'string' },
      seconds: { type: 'string', default: '5' },
      'warm-seconds': { type: 'string', default: '30' },
      profile: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const starts = Object.entries({
    apache: () => startApacheCluster(SETTINGS),
    samsa: () => startSamsaCluster(values.profile, SETTINGS),
  }).filter(([kind]) => kind === (values.side ?? kind))
  if (starts.length === 0 || positionals.some((name) => !cases.has(name))) throw new Error(USAGE)
  const seconds = parseNumberOption('--seconds', values.seconds, 1)
  const warmSeconds = parseNumberOption('--warm-seconds', values['warm-seconds'], 1)
  const figures = new Measurements()
  await withCleanUp(async (clusters) => {
    for (const [, start] of starts) {
      await clusters.at(-1)?.kill()
      const cluster = await start()
      clusters.push(cluster)
      const wideTopic = await withAdmin(cluster.bootstrap, async (admin) => {
        const assignment = assignRoundRobin(NODE_IDS, WIDE_PARTITIONS, 1)
        await admin.createTopic({ name: 'wide', assignment })
        return whenInSync(admin, 'wide')
      })
      const record: CoordinatorsContext['record'] = (...figure) =>
        figures.add(cluster.name, ...figure)
      for (const [name, measure] of cases) {
        if (positionals.length > 0 && !positionals.includes(name)) continue
        await measure({ cluster, wideTopic, seconds, warmSeconds, record })
      }
    }
  })
  process.stdout.write(`${figures.table()}\n\n${await describeSetup()}.\n`)
}
