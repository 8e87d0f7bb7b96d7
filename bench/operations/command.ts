import { parseArgs } from 'node:util'
import { startApacheCluster, startSamsaCluster, withCleanUp } from '../cluster/clusters.ts'
import { Measurements } from '../cluster/figures.ts'
import { describeSetup, writeSection } from '../compare/markdown.ts'
import { runTool } from '../compare/run-tool.ts'
import { parseNumberOption } from '../number-option.ts'
import { emptyBroker } from './empty.ts'
import { failOver } from './fail-over.ts'
import { idle } from './idle.ts'
import { measureRollingRestart } from './rolling-restart.ts'
import { measureThrottledReassignment } from './throttle.ts'
import type { OperationsContext } from './operations-context.ts'

const USAGE = `usage: pnpm bench compare-operations [empty] [throttle] [roll] [idle] [fail-over]
Measures a three-node Apache Kafka cluster, then a Samsa cluster. Needs twice --gigabytes of free disk space.
  --side NAME            measure only samsa or only apache
  --gigabytes N          data on the broker that is emptied (10)
  --seconds N            duration of each throttled reassignment and each idle measurement (15)
  --idle-partitions N,N  partition counts for the idle measurement (1000,4000)
  --partitions N         partitions that fail over; at least the largest idle count (10000)
  --profile DIR          Samsa writes one .cpuprofile per thread to DIR on shutdown
  --markdown FILE        write the table between the "operations" markers in FILE, or create FILE`

/**
 * The benchmark cases share one cluster, so their order matters. The first ones warm it up, and the last two do not
 * delete the partitions they create.
 */
const cases = new Map<string, (trial: OperationsContext) => Promise<void>>([
  ['roll', measureRollingRestart],
  ['throttle', measureThrottledReassignment],
  ['empty', emptyBroker],
  ['idle', idle],
  ['fail-over', failOver],
])

/** `pnpm bench compare-operations`: prints one table with each measurement and its goal. */
export async function compareOperations(args: readonly string[]): Promise<void> {
  const { positionals, values } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      side: { type: 'string' },
      gigabytes: { type: 'string', default: '10' },
      seconds: { type: 'string', default: '15' },
      'idle-partitions': { type: 'string', default: '1000,4000' },
      partitions: { type: 'string', default: '10000' },
      profile: { type: 'string' },
      markdown: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const starts = Object.entries({
    apache: startApacheCluster,
    samsa: () => startSamsaCluster(values.profile),
  }).filter(([kind]) => kind === (values.side ?? kind))
  if (starts.length === 0 || positionals.some((name) => !cases.has(name))) throw new Error(USAGE)
  const sizes = {
    gigabytes: parseNumberOption('--gigabytes', values.gigabytes, 0.01),
    seconds: parseNumberOption('--seconds', values.seconds, 1),
    idlePartitions: values['idle-partitions']
      .split(',')
      .map((text) => parseNumberOption('--idle-partitions', text, 1))
      .toSorted((one, other) => one - other),
    failOverPartitions: parseNumberOption('--partitions', values.partitions, 1),
  }
  const figures = new Measurements()
  // Remove the clusters' data only at the end, because ext4 creates files slowly for a while after many were
  // deleted.
  await withCleanUp(async (clusters) => {
    for (const [, start] of starts) {
      await clusters.at(-1)?.kill()
      await runTool('sync', [])
      const cluster = await start()
      clusters.push(cluster)
      const note: OperationsContext['record'] = (...figure) => figures.add(cluster.name, ...figure)
      for (const [name, measure] of cases) {
        if (positionals.length === 0 || positionals.includes(name))
          await measure({ ...sizes, cluster, record: note })
      }
    }
  })
  const text = `${figures.table()}\n\n${await describeSetup()}.`
  process.stdout.write(`${text}\n`)
  if (values.markdown !== undefined) writeSection(values.markdown, 'operations', text)
}
