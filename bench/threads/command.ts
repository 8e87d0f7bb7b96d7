import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { assignRoundRobin, withAdmin, withTopic } from '../cluster/clients.ts'
import { Measurements } from '../cluster/figures.ts'
import { loadLeaders } from '../cluster/leader-load.ts'
import { describeMachine, writeSection } from '../compare/markdown.ts'
import { residentMegabytesOf } from '../saturate/process-stats.ts'
import { StallProbe } from '../saturate/stall-probe.ts'
import { type DevProcess, withDevProcess } from './dev-process.ts'

const USAGE = `usage: pnpm bench threads
Measures several nodes in one process, as run by samsa dev --brokers N. Takes about 3 minutes.
  --rounds N        number of rounds (3)
  --rate N          load in MB/s for comparing one node with two (200)
  --markdown FILE   write the table between its markers in FILE, or create FILE`

const IDLE_MS = 5000
const LOAD_SECONDS = 10
const WATCH_MS = 500
const blocker = new URL('blocker.ts', import.meta.url).href

type Add = (figure: string, value: number) => void

/** `pnpm bench threads`: measures several nodes that run as threads of one process. */
export async function threads(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      rounds: { type: 'string', default: '3' },
      rate: { type: 'string', default: '200' },
      markdown: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const figures = new Measurements()
  const add: Add = (figure, value) => figures.add('Samsa', figure, value)
  // Start once without measuring, to build the bundle if necessary and fill V8's code cache.
  await withDevProcess(3, () => delay(IDLE_MS))
  for (let round = 0; round < Number(values.rounds); round++) {
    await withDevProcess(3, async ({ pid, startupMs }) => {
      add('three new nodes ready, ms', startupMs)
      await delay(IDLE_MS)
      add('three idle nodes, resident MB', residentMegabytesOf(pid))
    })
    for (const ids of [[1], [1, 2]]) {
      await withDevProcess(ids.length, async (dev) => {
        const who = ids.length === 1 ? 'one node leads 12 partitions' : 'two nodes lead 6 each'
        add(
          `${who}, CPU s/GB at ${values.rate} MB/s`,
          await warmCost(dev, ids, Number(values.rate)),
        )
      })
    }
    await withDevProcess(2, (dev) => blockOne(dev, add), [`--import=${blocker}`])
  }
  const text = `${figures.table()}\n\n${describeMachine()}.`
  process.stdout.write(`${text}\n`)
  if (values.markdown !== undefined) writeSection(values.markdown, 'threads', text)
}

/** Runs a produce load twice and returns the CPU seconds per GB of the second run. The first run is a warm-up. */
async function warmCost(
  { bootstrap, pid }: DevProcess,
  ids: readonly number[],
  megabytesPerSecond: number,
): Promise<number> {
  const load = () =>
    withTopic(bootstrap, assignRoundRobin(ids, 12, 1), (topic, admin) =>
      loadLeaders(topic, admin, { pids: [pid], seconds: LOAD_SECONDS, megabytesPerSecond }),
    )
  await load()
  return load()
}

async function blockOne({ bootstrap, pid }: DevProcess, add: Add): Promise<void> {
  const { brokers } = await withAdmin(bootstrap, (admin) => admin.describeCluster())
  const byId = brokers.toSorted((one, other) => one.nodeId - other.nodeId)
  const probes = await Promise.all(byId.map((broker) => StallProbe.open(broker)))
  const watching = probes.map((probe) => probe.during(delay(WATCH_MS)))
  process.kill(pid, 'SIGUSR2')
  const [blocked, other] = await Promise.all(watching)
  for (const probe of probes) probe.close()
  add('max latency of a node that is blocked for 200 ms, ms', blocked!.longestWaitMs)
  add('max latency of the other node at the same time, ms', other!.longestWaitMs)
}
