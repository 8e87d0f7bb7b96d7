import { playScenario, worldOf } from './play.ts'
import type { Scenario } from './scenarios.ts'
import { Sightings } from './sightings.ts'

export interface Failure {
  readonly scenario: string
  readonly seed: number
  readonly what: string
}

export interface CampaignReport {
  readonly runs: number
  readonly failures: readonly Failure[]
  readonly sightings: Sightings
  readonly simulatedMs: number
}

/** Returns the command that reproduces a failure. */
export function replayOf({ scenario, seed }: Pick<Failure, 'scenario' | 'seed'>): string {
  return `pnpm sim --scenario ${scenario} --seed ${seed}`
}

/** Runs a scenario once with each of these seeds. */
export async function campaign(
  scenario: Scenario,
  seeds: readonly number[],
): Promise<CampaignReport> {
  const failures: Failure[] = []
  const sightings = new Sightings()
  let simulatedMs = 0
  for (const seed of seeds) {
    const world = worldOf(scenario, seed)
    try {
      await playScenario(scenario, seed, world)
    } catch (error) {
      const seconds = (world.simulation.nowMs / 1000).toFixed(3)
      const what = `after ${seconds} s: ${(error as Error).message}`
      failures.push({ scenario: scenario.name, seed, what })
    }
    simulatedMs += world.simulation.nowMs
    sightings.add(world.sightings)
  }
  return { runs: seeds.length, failures, sightings, simulatedMs }
}

/** Returns `count` consecutive seeds, starting at `first`. */
export function seedsFrom(first: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => first + index)
}
