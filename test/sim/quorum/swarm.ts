import { crashModes, type Prng, type SimCuts } from '@samsa/testkit'
import type { QuorumNode } from './quorum-node.ts'
import type { QuorumWorld } from './quorum-world.ts'

/** Rate of each fault, per second across the whole quorum. Many rates are 0 in any one run. */
export interface FaultRates {
  readonly kill: number
  readonly powerCut: number
  readonly freeze: number
  readonly jumpClock: number
  readonly spoilDisk: number
  readonly cutOneWay: number
  readonly isolate: number
  readonly split: number
  readonly reset: number
  readonly silence: number
  readonly heal: number
}

/** Picks a random mix of faults for this run. If all faults were always enabled, they would mask each other. */
export function ratesOf(random: Prng): FaultRates {
  const rate = (max: number): number => (random.chance(0.5) ? 0 : random.fraction() * max)
  return {
    kill: rate(0.3),
    powerCut: rate(0.3),
    freeze: rate(0.2),
    jumpClock: rate(0.2),
    spoilDisk: rate(0.2),
    cutOneWay: rate(0.4),
    isolate: rate(0.2),
    split: rate(0.1),
    reset: rate(1),
    silence: rate(0.5),
    heal: 0.2 + random.fraction() * 0.5,
  }
}

const EVERY_MS = 200

/**
 * Injects random faults for the given duration, while the test scenario runs. Network links that the scenario has
 * cut stay cut.
 */
export function injectRandomFaults(
  world: QuorumWorld,
  forMs: number,
  rates: FaultRates = ratesOf(world.random),
): void {
  const { network } = world.simulation
  const { random } = world
  const cuts = network.newCuts()
  const happens = (rate: number): boolean => random.chance((rate * EVERY_MS) / 1000)
  const faults: Readonly<Record<keyof FaultRates, (node: QuorumNode, other: QuorumNode) => void>> =
    {
      kill: (node) => world.restart(node, 'process', random.fraction() * 5000),
      powerCut: (node) => world.restart(node, random.pick(crashModes), random.fraction() * 5000),
      freeze: (node) => node.host.freeze(1000 * 20 ** random.fraction()),
      jumpClock: (node) => node.host.jumpClock((random.fraction() - 0.5) * 7_200_000),
      spoilDisk: (node) => world.disks.inject(node, random),
      cutOneWay: (node, other) => cuts.cut(node.name, other.name),
      isolate: (node) => cuts.isolate(node.name),
      split: () => split(world, cuts),
      reset: (node, other) => network.reset(node.name, other.name),
      silence: (node, other) => network.silence(node.name, other.name),
      heal: () => cuts.heal(),
    }
  world.every(EVERY_MS, forMs, () => {
    const [node, other] = [random.pick(world.nodes), random.pick(world.nodes)]
    for (const [name, fault] of Object.entries(faults)) {
      if (happens(rates[name as keyof FaultRates])) fault(node, other)
    }
  })
}

/** Splits the network into two random sides that cannot reach each other. */
function split({ nodes, random }: QuorumWorld, cuts: SimCuts): void {
  cuts.split(nodes.filter(() => random.chance(0.5)).map(({ name }) => name))
}
