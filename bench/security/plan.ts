import type { SecuredBroker } from './secured-brokers.ts'

export interface SecurityBenchPlan {
  readonly sides: readonly SecuredBroker[]
  readonly rounds: number
  readonly roundSeconds: number
  readonly warmSeconds: number
  readonly stormSeconds: number
  readonly stormPerSecond: number
}

/** Returns the brokers in the order in which the benchmark measures them. Every other round reverses the order. */
export function interleaveRounds({ rounds, sides }: SecurityBenchPlan): readonly SecuredBroker[] {
  return Array.from({ length: rounds }, (_, round) =>
    round % 2 === 0 ? sides : sides.toReversed(),
  ).flat()
}
