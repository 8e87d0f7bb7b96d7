import { installKafkaWithConnectors } from '@samsa/test/peers/kafka'
import { type MirrorSetup, startMirror } from '../loads/mirror/mirrors.ts'
import { measure, type Side, startSides } from '../runner/measure.ts'
import { defineOptions } from '../runner/options.ts'
import { readIdleMegabytes } from '../runner/process-stats.ts'
import type { Targets } from '../runner/results.ts'
import { type Benchmark, type Parts, runParts } from '../runner/run.ts'
import { summarizeLatencies } from '../runner/statistics.ts'
import { tabulateForManual } from '../runner/tables.ts'
import { apacheRelease, eachBuild, type Product, SAMSA } from '../sides/brokers.ts'
import { beforeOptions, samsaOptions } from '../sides/samsa-program.ts'

const MIRROR_MAKER = 'MirrorMaker 2'
const FAR_SHARE = 0.4
const STARTED_MS = 5000
/** By then V8 has given back the memory that it needed for the start. */
const IDLE_MS = 30_000
const CPU = 'CPU seconds per GB'

const options = defineOptions({
  megabytes: [500, 'size of a round before compression; the far loads take 40 % of it', 10],
  untuned: [false, 'leave batch and buffer sizes at their defaults'],
})

type Mirrors = readonly (Side & { readonly product: Product })[]

const parts: Parts<Mirrors> = {
  idle: (sides) =>
    measure({
      name: 'Idle',
      label: '{figure}',
      sides,
      plan: { warmRounds: 0 },
      load:
        ({ product }) =>
        async () => {
          const { pid } = (await startMirror(product, { codec: 'lz4' }, options.untuned)).mirror
          return {
            'Memory (RSS) after the first start, MB': await readIdleMegabytes(pid, STARTED_MS),
            'Idle memory (RSS), MB': await readIdleMegabytes(pid, IDLE_MS - STARTED_MS),
          }
        },
      targets: { 'Idle memory (RSS), MB': '≤ 120' },
    }),
  compressed: defineLoad('LZ4', { codec: 'lz4' }, { 'MB/s': '≥ 3×', [CPU]: '≤ 0.25×' }),
  'large-batches': defineLoad('LZ4 in batches of 256 KB', { codec: 'lz4', batchBytes: 262_144 }),
  uncompressed: defineLoad(
    'Uncompressed',
    { codec: 'none' },
    { 'MB/s': '≥ 1.5×', [CPU]: '≤ 0.5×' },
  ),
  'far-source': defineLoad(
    'LZ4, source 50 ms away',
    { codec: 'lz4', far: 'source' },
    { 'MB/s': '≥ 1×' },
  ),
  'far-target': defineLoad(
    'LZ4, target 50 ms away',
    { codec: 'lz4', far: 'target' },
    { 'MB/s': '≥ 1×' },
  ),
}

export const benchmark: Benchmark = {
  about: `Runs the same mm2.properties with samsa mirror and with Apache Kafka's MirrorMaker 2, between two Samsa nodes. --seconds is
the length of a round of delays. Takes about twenty minutes, and needs 8 GB of disk space for each side.`,
  options: [options, beforeOptions, samsaOptions],
  plan: { rounds: 5, seconds: 6, warmRounds: 3 },
  parts: Object.keys(parts),
  async run() {
    const sides = await startSides<{ product: Product }>({
      ...eachBuild((product) => ({ product })),
      [MIRROR_MAKER]: () =>
        apacheRelease(installKafkaWithConnectors).then(() => ({ product: 'apache' })),
    })
    await runParts(parts, sides)
  },
  record: (results) => ({ mirror: tabulateForManual(results, SAMSA, MIRROR_MAKER) }),
}

/** The delays are measured after the first load. */
function defineLoad(
  name: string,
  setup: MirrorSetup,
  targets?: Targets,
): (mirrors: Mirrors) => Promise<void> {
  return async (mirrors) => {
    const sides = []
    for (const side of mirrors)
      sides.push({ ...side, topic: await startMirror(side.product, setup, options.untuned) })
    const megabytes = Math.round(options.megabytes * (setup.far === undefined ? 1 : FAR_SHARE))
    await measure({
      name,
      sides,
      load: (side) => () => side.topic.measureBacklog(megabytes),
      targets,
    })
    if (name !== 'LZ4') return
    await measure({
      name: `${name}, source to target`,
      sides,
      load: (side) => async (seconds) =>
        summarizeLatencies(await side.topic.measureDelays(seconds)),
      plan: { warmRounds: 0, warmSeconds: 2 },
      targets: { 'p99 ms': '≤ 1×' },
    })
  }
}
