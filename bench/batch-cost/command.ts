import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { eventually } from '@samsa/test/eventually'
import { withCleanUp } from '../cluster/clusters.ts'
import type { SamsaProgram } from '../compare/samsa-program.ts'
import { findShape } from '../loads/named-loads.ts'
import { estimateRatio } from '../loads/ratio.ts'
import { checkRoomForRound, orderOfRound } from '../loads/rounds.ts'
import { median } from '../median.ts'
import { printTable } from '../micro/measure.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import type { LoadTiming, ShapeResult } from '../saturate/measure-loads.ts'
import { PRODUCTION_SHAPE, REAL_SHAPE } from '../saturate/shapes.ts'
import { formatRatio } from '../targets/table.ts'
import { startFlatSide } from './flat-side.ts'
import { type CostLoad, type CostSide, findProgram, startSamsaSide } from './sides.ts'

const PROFILE_SWITCH = new URL('profile-switch.ts', import.meta.url).href
const LEAD_IN_SECONDS = 0.2
const PROFILE_SECONDS = 4

const SINGLE_SHAPE = { ...findShape('produce 1KiB p1'), recordBytes: 100, recordsPerBatch: 1 }

const LOADS = new Map<string, CostLoad>([
  ['plain', { shape: findShape('produce 1KiB p100'), nodes: 1 }],
  ['idempotent', { shape: { ...REAL_SHAPE, consumerGroups: 0 }, nodes: 1 }],
  ['lz4', { shape: { ...PRODUCTION_SHAPE, consumerGroups: 0 }, nodes: 1 }],
  ['single', { shape: SINGLE_SHAPE, nodes: 1 }],
  ['real', { shape: REAL_SHAPE, nodes: 1 }],
  ['cluster', { shape: REAL_SHAPE, nodes: 3 }],
])
/** The flat server neither decompresses nor serves consumers. */
const FLAT_LOADS = ['plain', 'single', 'idempotent']

const USAGE = `usage: pnpm bench batch-cost [SIDE...]
Measures the CPU time per batch of 1 KiB over 100 partitions, with the data in memory. Takes about 10 s per side.
A side is one of:
  sources            the working tree, bundled as by pnpm start (the default)
  unbundled          the working tree's TypeScript files, so that a profile names them
  PATH               a packed .tgz file, a launcher (.mjs), or a project in which Samsa is installed
  COMMIT             a commit of this repository, which is built first
  flat               a server that only validates and appends; for the loads ${FLAT_LOADS.join(', ')}
Options:
  --load NAME        plain: acks=1 without idempotence, one record per batch
                     single: the same, with one partition and one record of 100 bytes per request
                     idempotent: acks=all, five keyed records per batch
                     lz4: the same, compressed
                     real: idempotent, with two consumer groups at the log end (the default)
                     cluster: the real load on three nodes, whose times are added up
  --rounds N         interleaved rounds (4)
  --seconds N        measured time in each round (1.2)
  --warm-seconds N   warm-up of each side, per node (2)
  --profile DIR      profile each main thread in one more round of ${PROFILE_SECONDS} s, and write the profiles to DIR
  --data DIR         where the data is kept (/dev/shm)
  -o KEY=VALUE       a server property; repeatable`

/** Microseconds of CPU time per batch, and the throughput. `user` and `system` are those of the main thread. */
type BatchCost = Readonly<
  Record<'user' | 'system' | 'process' | 'generator' | 'megabytesPerSecond', number>
>

/** `pnpm bench batch-cost`: shows changes that are too small to see in the throughput. */
export async function batchCost(args: readonly string[]): Promise<void> {
  const { positionals, values } = parseOptions(args)
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const load = LOADS.get(values.load)
  if (load === undefined)
    throw new Error(`--load must be one of ${[...LOADS.keys()].join(', ')}, got ${values.load}`)
  const rounds = parseNumberOption('--rounds', values.rounds, 1)
  const seconds = parseNumberOption('--seconds', values.seconds, 0.1)
  const warmSeconds = load.nodes * parseNumberOption('--warm-seconds', values['warm-seconds'], 0)
  const names = positionals.length === 0 ? ['sources'] : positionals
  if (names.includes('flat') && !FLAT_LOADS.includes(values.load))
    throw new Error(`the flat server supports only the loads ${FLAT_LOADS.join(', ')}`)
  const programs: (SamsaProgram | 'flat')[] = []
  for (const name of names) programs.push(name === 'flat' ? name : await findProgram(name))
  moveTemporaryDirectory(values.data)
  checkRoomForRound(seconds)
  const nodeFlags = values.profile === undefined ? [] : [`--import=${PROFILE_SWITCH}`]
  const setup = { ...load, nodeFlags, overrides: values.override }
  await withCleanUp<CostSide>(async (sides) => {
    for (const program of programs) {
      sides.push(await (program === 'flat' ? startFlatSide(setup) : startSamsaSide(program, setup)))
      // V8 discards some optimized code when it first sees a topic deleted and another created.
      for (let half = 0; half < 2; half++) await sides.at(-1)!.run(timingOf(warmSeconds / 2))
    }
    const costs = sides.map((): BatchCost[] => [])
    for (let round = 0; round < rounds; round++) {
      for (const at of orderOfRound(round, sides.length))
        costs[at]!.push(computeCost(load, await sides[at]!.run(timingOf(seconds))))
    }
    printCosts(names, costs)
    if (values.profile === undefined) return
    const directory = resolve(process.env['INIT_CWD'] ?? '.', values.profile)
    mkdirSync(directory, { recursive: true })
    for (const [at, side] of sides.entries())
      await writeProfiles(load, side, join(directory, `${values.load}-side${at + 1}`))
  })
}

function parseOptions(args: readonly string[]) {
  return parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      load: { type: 'string', default: 'real' },
      rounds: { type: 'string', default: '4' },
      seconds: { type: 'string', default: '1.2' },
      'warm-seconds': { type: 'string', default: '2' },
      profile: { type: 'string' },
      data: { type: 'string', default: '/dev/shm' },
      override: { type: 'string', short: 'o', multiple: true, default: [] },
      help: { type: 'boolean', default: false },
    },
  })
}

/** Gives this process and its children a temporary directory under `parent`, which is deleted on exit. */
function moveTemporaryDirectory(parent: string): void {
  const directory = mkdtempSync(resolve(parent, 'samsa-batch-cost-'))
  process.env['TMPDIR'] = directory
  process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }))
}

function timingOf(seconds: number): LoadTiming {
  return { seconds, warmUpSeconds: LEAD_IN_SECONDS }
}

function computeCost({ shape }: CostLoad, result: ShapeResult): BatchCost {
  const { megabytesPerSecond } = result
  const batchesPerSecond = result.recordsPerSecond / shape.recordsPerBatch
  const batchKilobytes = (1000 * megabytesPerSecond) / batchesPerSecond
  // Seconds per GB are microseconds per kB.
  const user = result.mainThreadUserSecondsPerGigabyte! * batchKilobytes
  return {
    user,
    system: result.mainThreadCpuSecondsPerGigabyte! * batchKilobytes - user,
    process: result.serverCpuSecondsPerGigabyte! * batchKilobytes,
    generator: (1e6 * result.clientCores) / batchesPerSecond,
    megabytesPerSecond,
  }
}

function printCosts(names: readonly string[], costs: readonly (readonly BatchCost[])[]): void {
  const rows = costs.map((rounds, at) => {
    const medianOf = (key: keyof BatchCost): number => median(rounds.map((cost) => cost[key]))
    const ratioOf = (key: keyof BatchCost): string => {
      const pairs = rounds.map((cost, round) => [cost[key], costs[0]![round]![key]] as const)
      return at === 0 ? '' : formatRatio(estimateRatio(pairs))
    }
    return [
      names[at]!,
      ...(['user', 'system', 'process', 'generator'] as const).map((key) =>
        medianOf(key).toFixed(2),
      ),
      medianOf('megabytesPerSecond').toFixed(0),
      ratioOf('megabytesPerSecond'),
      ratioOf('user'),
      rounds.map(({ user }) => user.toFixed(2)).join(' '),
    ]
  })
  printTable([
    [
      'µs per batch',
      'main user',
      'main system',
      'process',
      'generator',
      'MB/s',
      'MB/s ÷ first side',
      'user ÷ first side',
      'user by round',
    ],
    ...rows,
  ])
}

/** Each profile also gets the round's `batchCost`, with which its shares can be converted to time per batch. */
async function writeProfiles(load: CostLoad, side: CostSide, prefix: string): Promise<void> {
  const responses = side.pids.map((pid) => join(tmpdir(), `${pid}.json`))
  const toggleProfiler = async (): Promise<void> => {
    for (const file of responses) rmSync(file, { force: true })
    for (const pid of side.pids) process.kill(pid, 'SIGUSR2')
    await eventually('the profilers respond', () => responses.every(existsSync) || undefined)
  }
  const cost = computeCost(load, await side.run({ ...timingOf(PROFILE_SECONDS), toggleProfiler }))
  for (const [at, response] of responses.entries()) {
    const { profile } = JSON.parse(readFileSync(response, 'utf8')) as { profile: object }
    const file = `${prefix}-node${at + 1}.cpuprofile`
    writeFileSync(file, JSON.stringify({ ...profile, batchCost: cost }))
    progress(`wrote ${file}`)
  }
}
