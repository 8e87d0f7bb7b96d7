import type { SimulationSettings } from '@samsa/testkit'
import { healAndProgress } from './heal.ts'
import { FAULTS_MS } from './scenario-steps.ts'
import { QuorumWorld } from './quorum-world.ts'
import type { Scenario } from './scenarios.ts'
import { injectRandomFaults } from './swarm.ts'

const APPEND_EVERY_MS = 300

/** Simulation settings for slow disks, so that many events happen while a disk operation is in flight. */
const slowDisks: Partial<SimulationSettings> = {
  diskReadUs: { low: 500, high: 20_000 },
  diskWriteUs: { low: 100, high: 20_000 },
  diskSyncUs: { low: 1000, high: 200_000 },
  diskMetadataUs: { low: 500, high: 20_000 },
}

export function createQuorumWorld({ hasSwarm, options }: Scenario, seed: number): QuorumWorld {
  const isSlow = hasSwarm !== false && seed % 5 < 2
  return new QuorumWorld({ ...options(seed), seed, settings: isSlow ? slowDisks : {} })
}

/** Runs a scenario once: faults, then recovery. Throws on any violation. */
export async function playScenario(
  scenario: Scenario,
  seed: number,
  world: QuorumWorld = createQuorumWorld(scenario, seed),
): Promise<QuorumWorld> {
  await world.startAll()
  world.every(APPEND_EVERY_MS, FAULTS_MS, () => world.append())
  scenario.play(world)
  if (scenario.hasSwarm !== false) injectRandomFaults(world, FAULTS_MS)
  await world.run(FAULTS_MS)
  await healAndProgress(world)
  return world
}
