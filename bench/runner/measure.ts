/** The rounds of every benchmark: a measurement is some sides, a load, and the figures that the load returns. */
import { type Figures, type Presentation, type Result, Results } from './results.ts'
import { progress, withScope } from './scope.ts'
import { formatNumber } from './tables.ts'
import { warmUntilSteady, type WarmUp, type WarmUpLimits } from './warm-up.ts'

export interface Plan extends WarmUpLimits {
  readonly rounds: number
  /** The most rounds that one run adds, while a measurement's `isEnough` is false. */
  readonly roundsMax: number
  readonly seconds: number
  /** Whole rounds that are run first and discarded, for a load whose length is not given in seconds. */
  readonly warmRounds: number
}

/** Runs one round on one side, in a scope of its own. */
export type Load = (seconds: number, isWarmUp: boolean) => Promise<Figures>

export interface Side {
  readonly name: string
  /** The processes whose JIT compilers must become idle during the warm-up. */
  readonly pids?: readonly number[]
  readonly plan?: Partial<Plan>
  /** Measures this side only in so many rounds, to save time for the sides whose ratio must converge. */
  readonly lastRound?: number
}

export interface Measurement<Measured extends Side> extends Presentation {
  readonly sides: readonly Measured[]
  /** Prepares the load on one side. */
  readonly load: (side: Measured) => Load | Promise<Load>
  readonly plan?: Partial<Plan>
  /** A value that rises as a side warms up. By default it is the first figure. */
  readonly speedOf?: (figures: Figures) => number
  /** Whether the sides are so nearly idle that they can be measured at the same time. */
  readonly isConcurrent?: boolean
  /** Rounds are added until this is true, `roundsMax` is reached or `performance.now()` passes `deadlineMs`. */
  readonly isEnough?: (result: Result) => boolean
  readonly deadlineMs?: number
}

export const DEFAULT_PLAN: Plan = {
  rounds: 1,
  roundsMax: 0,
  seconds: 0,
  warmSeconds: 0,
  warmSecondsMax: 0,
  warmRounds: 0,
}

/** The state of this process's run. */
export const session: {
  plan: Plan
  readonly results: Results
  /** Selects sides by name. */
  sidePattern: string
  /** The reasons for which sides were left out. */
  readonly skipped: Set<string>
  /** The builds and releases that took part. */
  readonly setup: Set<string>
} = {
  plan: DEFAULT_PLAN,
  results: new Results(),
  sidePattern: '',
  skipped: new Set(),
  setup: new Set(),
}

/** Thrown by a side's start if its program is not on this machine. The message says how to get it. */
export class MissingPeerError extends Error {}

/** Turns the failure of an installation into a reason to skip the side. */
export function requirePeer<Installed>(installing: Promise<Installed>): Promise<Installed> {
  return installing.catch((cause: Error) => {
    throw new MissingPeerError(cause.message, { cause })
  })
}

/** Starts the sides in turn and names them. Leaves out a side if its peer is missing, or if `--side` excludes it. */
export async function startSides<Started extends object>(
  starts: Readonly<Record<string, () => Started | Promise<Started>>>,
): Promise<(Started & Side)[]> {
  const sides: (Started & Side)[] = []
  for (const [name, start] of Object.entries(starts)) {
    try {
      if (!new RegExp(session.sidePattern, 'i').test(name))
        throw new MissingPeerError('--side excludes it')
      sides.push(Object.assign(await start(), { name }))
    } catch (error) {
      if (!(error instanceof MissingPeerError)) throw error
      progress(`skipping ${name}: ${error.message}`)
      session.skipped.add(`${name}: ${error.message}`)
    }
  }
  return sides
}

/** Starts and stops the sides one after the other, for those that cannot run beside each other. */
export async function forEachSide<Started extends object>(
  starts: Readonly<Record<string, () => Promise<Started>>>,
  use: (side: Started & Side) => Promise<unknown>,
): Promise<void> {
  for (const [name, start] of Object.entries(starts))
    await withScope(async () => Promise.all((await startSides({ [name]: start })).map(use)))
}

/** Measures a load that Samsa runs without another side. */
export function measureOwn(
  name: string,
  load: Load,
  more: Pick<Measurement<Side>, 'label' | 'plan' | 'targets'> = {},
): Promise<Result> {
  return measure({ name, sides: [{ name: 'Samsa' }], load: () => load, ...more })
}

/**
 * Warms up each side, and measures the sides in interleaved rounds. If the run has a result of the same name, the new
 * sides and rounds are added to it, so sides that cannot run beside each other are measured in separate calls.
 */
export function measure<Measured extends Side>(
  measurement: Measurement<Measured>,
): Promise<Result> {
  const {
    name,
    label,
    comparisons,
    targets,
    quotients,
    differences,
    isEnough,
    deadlineMs = Infinity,
  } = measurement
  const plan = { ...session.plan, ...measurement.plan }
  const result: Result = {
    name,
    label,
    comparisons,
    targets,
    quotients,
    differences,
    sides: { ...session.results.byName.get(name)?.sides },
  }
  const first = result.sides[measurement.sides[0]?.name ?? '']?.rounds.length ?? 0
  const sidesOf = (round: number) =>
    measurement.sides.filter(({ lastRound = Infinity }) => round < lastRound)
  // The deadline does not cut the fewest rounds of a continued run, so that no warm-up is in vain.
  const mayAdd = (added: number): boolean =>
    added < plan.rounds || (added < plan.roundsMax && performance.now() < deadlineMs)
  if (measurement.sides.length === 0) throw new Error(`${name}: no side is left to measure`)
  return withScope(async () => {
    const loads = new Map<Measured, Load>()
    for (const side of sidesOf(first)) loads.set(side, await measurement.load(side))
    for (const [side, load] of loads) {
      const warmUp = await warmUpSide(measurement, side, load, { ...plan, ...side.plan })
      result.sides[side.name] = { warmUp, rounds: [...(result.sides[side.name]?.rounds ?? [])] }
    }
    for (
      let round = first;
      round < plan.rounds || (mayAdd(round - first) && isEnough?.(result) === false);
      round++
    ) {
      const runSide = async (side: Measured): Promise<void> => {
        const figures = await loads.get(side)!(plan.seconds, false)
        result.sides[side.name]!.rounds.push(figures)
        progress(`${name}: ${side.name}: round ${round + 1}: ${describeFigures(figures)}`)
      }
      // Every second round is reversed, so that neighbors run back to back and a drift of the machine favors neither.
      const sides = round % 2 === 0 ? sidesOf(round) : sidesOf(round).toReversed()
      if (measurement.isConcurrent === true) await withScope(() => Promise.all(sides.map(runSide)))
      else for (const side of sides) await withScope(() => runSide(side))
    }
    session.results.add(result)
    return result
  })
}

async function warmUpSide(
  {
    name,
    speedOf = (figures) => Object.values(figures)[0]!,
  }: Pick<Measurement<Side>, 'name' | 'speedOf'>,
  side: Side,
  load: Load,
  plan: Plan,
): Promise<WarmUp | undefined> {
  const label = `${name}: ${side.name}`
  const run = (seconds: number): Promise<Figures> => withScope(() => load(seconds, true))
  for (let round = 0; round < plan.warmRounds; round++)
    progress(`${label}: warming up: ${describeFigures(await run(plan.seconds))}`)
  const warmUp = await warmUntilSteady(label, side.pids ?? [], plan, async (seconds) =>
    speedOf(await run(seconds)),
  )
  return plan.warmSeconds > 0 && plan.warmSecondsMax > 0 ? warmUp : undefined
}

function describeFigures(figures: Figures): string {
  const known = Object.entries(figures).filter(([, value]) => Number.isFinite(value))
  return known
    .slice(0, 4)
    .map(([figure, value]) => `${figure} ${formatNumber(value)}`)
    .join('; ')
}
