import { statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { median } from '../median.ts'
import { progress } from '../progress.ts'
import type { ShapeResult } from '../saturate/measure-loads.ts'
import type { LoadSide } from './load-side.ts'
import { describeWarmUp, type WarmUp, type WarmUpLimits, warmUntilSteady } from './warm-up.ts'

/** Load before each measurement, while the connections' buffers grow. */
const LEAD_IN_SECONDS = 0.5
/** A generous estimate of the rate at which a round fills the disk. */
const DISK_BYTES_PER_SECOND = 1.5e9

export interface RoundsPlan {
  readonly rounds: number
  readonly seconds: number
  readonly warmUp: WarmUpLimits
  /** Decides whether another round follows, once `rounds` rounds are done. */
  readonly needsAnotherRound?: (sides: readonly SideRounds[]) => boolean
}

/** All measurements of one broker or cluster under one workload. */
export interface SideRounds {
  readonly name: string
  readonly warmUp: WarmUp
  /** Results with the same `round` were measured next to each other. */
  readonly rounds: (ShapeResult & { readonly round: number })[]
}

/** The medians of one side's rounds, and the stalls of all its rounds. A figure that the load lacks is NaN, or null in JSON. */
export interface SideSummary {
  readonly megabytesPerSecond: number
  /** The throughput of the slowest and of the fastest round. */
  readonly megabytesPerSecondRange: readonly [number, number]
  readonly cpuSecondsPerGigabyte: number
  readonly mainThreadCpuSecondsPerGigabyte: number
  readonly mainThreadUserSecondsPerGigabyte: number
  readonly latencyP99Ms: number
  readonly clientCores: number
  /** Data that the load produced or consumed in a round. */
  readonly payloadGigabytes: number
  /** Data that reached the disk during a round. */
  readonly diskGigabytes: number
  readonly diskBusyShare: number
  readonly rounds: number
  readonly stalls: number
  readonly longestWaitMs: number
  readonly warmSeconds: number
  readonly isSteady: boolean
}

/**
 * Warms up each side, measures the sides in interleaved rounds, and closes them. `earlier` has the rounds of an earlier
 * run of the same sides, to which the new ones are added.
 */
export async function measureInterleaved(
  load: string,
  sides: readonly LoadSide[],
  plan: RoundsPlan,
  earlier: readonly SideRounds[] = [],
): Promise<readonly SideRounds[]> {
  const results: SideRounds[] = []
  const first = earlier[0]?.rounds.length ?? 0
  for (const [at, side] of sides.entries()) {
    if (first >= (side.roundsMax ?? Infinity)) {
      results.push(earlier[at]!)
      continue
    }
    const warmUp = await warmUpSide(load, side, side.warmUp ?? plan.warmUp)
    await side.prepareLogs?.(`${load}: ${side.name}`)
    results.push({ name: side.name, warmUp, rounds: [...(earlier[at]?.rounds ?? [])] })
  }
  for (
    let round = first;
    round < plan.rounds || plan.needsAnotherRound?.(results) === true;
    round++
  ) {
    for (const side of chooseSides(round, sides)) {
      const result = await side.run(plan.seconds, LEAD_IN_SECONDS)
      results[sides.indexOf(side)]!.rounds.push({ ...result, round })
      const count = round < plan.rounds ? `${round + 1}/${plan.rounds}` : `${round + 1} (extra)`
      progress(`${load}: ${side.name}: ${count}: ${describeRound(result)}`)
    }
  }
  for (const side of sides) await side.close()
  return results
}

/**
 * Returns the sides of a round in order. Every second round is reversed, so that neighbors in the list are always
 * measured back to back, and a drift of the machine favors neither.
 */
function chooseSides(round: number, sides: readonly LoadSide[]): readonly LoadSide[] {
  const chosen = sides.filter(({ roundsMax = Infinity }) => round < roundsMax)
  return round % 2 === 0 ? chosen : chosen.toReversed()
}

export async function warmUpSide(
  load: string,
  side: LoadSide,
  limits: WarmUpLimits,
): Promise<WarmUp> {
  const label = `${load}: ${side.name}`
  const runWindow = async (seconds: number): Promise<number> =>
    (await (side.runWindow?.(seconds) ?? side.run(seconds, 0))).megabytesPerSecond
  const warmUp = await warmUntilSteady(label, side.pids, limits, runWindow)
  progress(`${label}: warmed up for ${describeWarmUp(warmUp)}`)
  return warmUp
}

/** Returns the sides' indexes in the order of a round. The order rotates, so that no side is always first. */
export function orderOfRound(round: number, sideCount: number): readonly number[] {
  return Array.from({ length: sideCount }, (_, step) => (round + step) % sideCount)
}

export function summarize({ rounds, warmUp }: SideRounds): SideSummary {
  const medianOf = (figure: (result: ShapeResult) => number | null): number =>
    Number(median(rounds.map((result) => figure(result) ?? Number.NaN)).toPrecision(6))
  const rates = rounds.map((result) => Math.round(result.megabytesPerSecond))
  return {
    megabytesPerSecond: medianOf((result) => result.megabytesPerSecond),
    megabytesPerSecondRange: [Math.min(...rates), Math.max(...rates)],
    cpuSecondsPerGigabyte: medianOf((result) => result.serverCpuSecondsPerGigabyte),
    mainThreadCpuSecondsPerGigabyte: medianOf((result) => result.mainThreadCpuSecondsPerGigabyte),
    mainThreadUserSecondsPerGigabyte: medianOf((result) => result.mainThreadUserSecondsPerGigabyte),
    latencyP99Ms: medianOf((result) => result.latencyP99Ms),
    clientCores: medianOf((result) => result.clientCores),
    payloadGigabytes: medianOf((result) => result.payloadBytes / 1e9),
    diskGigabytes: medianOf((result) => (result.diskBytes ?? Number.NaN) / 1e9),
    diskBusyShare: medianOf((result) => result.diskBusyShare),
    rounds: rounds.length,
    stalls: rounds.reduce((sum, { stalls }) => sum + stalls.length, 0),
    longestWaitMs: Math.round(Math.max(...rounds.map(({ longestWaitMs }) => longestWaitMs))),
    warmSeconds: warmUp.seconds,
    isSteady: warmUp.isSteady,
  }
}

export function describeRound(result: ShapeResult): string {
  const cpu = result.serverCpuSecondsPerGigabyte?.toFixed(2)
  const p99 = Number.isNaN(result.latencyP99Ms) ? '' : `, p99 ${result.latencyP99Ms.toFixed(1)} ms`
  const [disk, payload] = [result.diskBytes ?? 0, result.payloadBytes].map((bytes) =>
    (bytes / 1e9).toFixed(2),
  )
  const written = result.diskBytes === null ? '' : `, ${disk} GB to disk for ${payload} GB`
  return `${result.megabytesPerSecond.toFixed(0)} MB/s, ${cpu} CPU s/GB${p99}${written}`
}

/** Throws unless the temporary directory has room for one round. A round's topic is deleted before the next round. */
export function checkRoomForRound(seconds: number): void {
  checkFreeSpace((seconds + LEAD_IN_SECONDS) * DISK_BYTES_PER_SECOND, '--seconds')
}

/** Throws unless the temporary directory has the given free space. `option` is the flag that lowers the need. */
export function checkFreeSpace(bytes: number, option: string): void {
  const { bavail, bsize } = statfsSync(tmpdir())
  if (bavail * bsize >= bytes) return
  const [needed, free] = [bytes, bavail * bsize].map((count) => (count / 1e9).toFixed(1))
  throw new Error(
    `this benchmark needs ${needed} GB in ${tmpdir()}, which has ${free} GB free: lower ${option} or set TMPDIR`,
  )
}
