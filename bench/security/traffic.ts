import { fileURLToPath } from 'node:url'
import type { Measurements } from '../cluster/figures.ts'
import { runTool } from '../compare/run-tool.ts'
import { progress } from '../progress.ts'
import type { ShapeResult } from '../saturate/measure-loads.ts'
import { type SecurityBenchPlan, interleaveRounds } from './plan.ts'
import type { SecuredBroker } from './secured-brokers.ts'

const main = fileURLToPath(new URL('../main.ts', import.meta.url))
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
      if (!side.isJvm) add('main thread CPU s/GB', result.mainThreadCpuSecondsPerGigabyte)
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

/** Runs `pnpm bench saturate` in a new process, so that every measurement starts from the same client state. */
async function load(
  { commandConfig, pid, ssl }: SecuredBroker,
  kind: string,
  seconds: number,
  leadInSeconds: number,
): Promise<ShapeResult> {
  const output = await runTool(process.execPath, [
    ...[main, 'saturate', '--json', '--shape', `^${kind} 1KiB p12$`, '--pid', String(pid)],
    ...['--bootstrap', `${ssl.host}:${ssl.port}`, '--command-config', commandConfig],
    ...['--seconds', String(seconds), '--warm-up', String(leadInSeconds)],
  ])
  return (JSON.parse(output) as ShapeResult[])[0]!
}
