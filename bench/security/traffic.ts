import type { Measurements } from '../cluster/figures.ts'
import { runSaturate } from '../compare/saturation.ts'
import { progress } from '../progress.ts'
import type { ShapeResult } from '../saturate/run-shape.ts'
import { type SecurityBenchPlan, interleaveRounds } from './plan.ts'
import type { SecuredBroker } from './secured-brokers.ts'

const KINDS = ['produce', 'consume'] as const
/** Limits the length of one warm-up load, so that its topic is deleted before it can fill the disk. */
const WARM_LOAD_SECONDS_MAX = 7.5

/**
 * Measures produce and consume traffic at full load on each broker's SSL listener. Resolves with a caption for the
 * results table.
 */
export async function compareTraffic(
  plan: SecurityBenchPlan,
  figures: Measurements,
): Promise<string> {
  const { roundSeconds, warmSeconds } = plan
  for (const side of plan.sides) await warmUp(side, side.isJvm ? warmSeconds : warmSeconds / 6)
  for (const kind of KINDS) {
    for (const side of interleaveRounds(plan)) {
      const result = await load(side, kind, roundSeconds, roundSeconds / 4)
      // If a benchmark round got no responses, its result is NaN, which JSON turns into null.
      const add = (figure: string, value: number | null): void =>
        figures.add(side.name, `${kind}: ${figure}`, value ?? Number.NaN)
      add('MB/s', result.megabytesPerSecond)
      add('server CPU s/GB', result.serverCpuSecondsPerGigabyte)
      add('p99 ms', result.latencyP99Ms)
      add('max latency of another client, ms', result.longestWaitMs)
    }
  }
  return `TLS traffic at saturation: records of 1 KiB, 12 partitions, interleaved rounds of ${roundSeconds} s.`
}

async function warmUp(side: SecuredBroker, seconds: number): Promise<void> {
  const count = Math.ceil(seconds / KINDS.length / WARM_LOAD_SECONDS_MAX)
  for (let turn = 1; turn <= count; turn++) {
    for (const kind of KINDS) {
      const result = await load(side, kind, seconds / KINDS.length / count, 0)
      const cpu = result.serverCpuSecondsPerGigabyte?.toFixed(2)
      progress(`${side.name}: warming up ${turn}/${count}: ${kind}: ${cpu} CPU s/GB`)
    }
  }
}

function load(
  { commandConfig, pid, ssl }: SecuredBroker,
  kind: string,
  seconds: number,
  leadInSeconds: number,
): Promise<ShapeResult> {
  const listener = { bootstrap: `${ssl.host}:${ssl.port}`, pid }
  const more = ['--command-config', commandConfig]
  return runSaturate(listener, `${kind} 1KiB p12`, String(seconds), String(leadInSeconds), more)
}
