import { printTable } from '../micro/measure.ts'
import { BenchTopics } from './bench-topics.ts'
import type { ShapeResult } from './measure-loads.ts'
import { parseSaturate, SATURATE_USAGE } from './options.ts'
import type { LoopTime } from './process-stats.ts'
import { runShape } from './run-shape.ts'
import { STALL_MS_MIN } from './stall-probe.ts'
import { readTarget } from './target.ts'

const STALLS_SHOWN = 10

/**
 * `pnpm bench saturate`: replays pre-encoded requests as fast as a broker accepts them. The batches have no
 * producer ID, so resending them is not detected as a duplicate.
 */
export async function saturate(args: readonly string[]): Promise<void> {
  const command = parseSaturate(args)
  if (command === undefined) return void process.stdout.write(`${SATURATE_USAGE}\n`)
  const { commandConfig, shapes, isJson } = command
  const options = {
    ...command.options,
    address: await readTarget(command.options.address, commandConfig),
  }
  const topics = await BenchTopics.open(options.address)
  const results: ShapeResult[] = []
  try {
    for (const shape of shapes) results.push(await runShape(shape, options, topics))
  } finally {
    topics.close()
  }
  if (isJson) return void process.stdout.write(`${JSON.stringify(results)}\n`)
  printTable(tableOf(results))
  for (const result of results) process.stdout.write(`\n${stallLines(result).join('\n')}\n`)
}

export function stallLines({
  longestWaitMs,
  loopTime,
  shape,
  stalls,
}: ShapeResult): readonly string[] {
  const longest = stalls.toSorted((one, other) => other.tookMs - one.tookMs).slice(0, STALLS_SHOWN)
  return [
    `${shape}: ${stalls.length} stalls over ${STALL_MS_MIN} ms, longest wait ${longestWaitMs.toFixed(0)} ms`,
    ...(loopTime === null ? [] : [`  overall: ${loopTimeText(loopTime)}`]),
    ...longest.map((stall) => {
      const parts = [
        `  ${stall.tookMs.toFixed(0)} ms at ${(stall.atMs / 1000).toFixed(1)} s`,
        ...(stall.loopTime === null ? [] : [loopTimeText(stall.loopTime)]),
        ...(stall.sleptIn === undefined ? [] : [`sleeping in ${stall.sleptIn}`]),
        `the probe itself paused for ${stall.ownPauseMs.toFixed(0)} ms`,
      ]
      return parts.join('; ')
    }),
  ]
}

function loopTimeText({ queuedMs, runningMs, wallMs }: LoopTime): string {
  const share = (ms: number): string => `${((100 * Math.max(0, ms)) / wallMs).toFixed(0)} %`
  const asleep = share(wallMs - runningMs - queuedMs)
  return `the main thread ran ${share(runningMs)}, waited for a core ${share(queuedMs)}, slept ${asleep}`
}

function tableOf(results: readonly ShapeResult[]): readonly (readonly string[])[] {
  const number = (value: number | null, digits: number): string => value?.toFixed(digits) ?? '-'
  return [
    [
      'shape',
      'MB/s',
      'server CPU s/GB',
      'main thread s/GB',
      'cores',
      'client',
      'p50 ms',
      'p99 ms',
      'RSS MB',
    ],
    ...results.map((result) => [
      result.shape,
      number(result.megabytesPerSecond, 0),
      number(result.serverCpuSecondsPerGigabyte, 2),
      number(result.mainThreadCpuSecondsPerGigabyte, 2),
      number(result.serverCores, 2),
      number(result.clientCores, 2),
      number(result.latencyP50Ms, 2),
      number(result.latencyP99Ms, 2),
      number(result.serverResidentMegabytes, 0),
    ]),
  ]
}
