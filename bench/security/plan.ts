import type { SecuredSide } from './secured-sides.ts'

export interface Plan {
  readonly sides: readonly SecuredSide[]
  readonly rounds: number
  readonly roundSeconds: number
  readonly warmSeconds: number
  readonly stormSeconds: number
  readonly stormPerSecond: number
}

/** Returns the brokers in run order. The order is reversed in every other round. */
export function turnsOf({ rounds, sides }: Plan): readonly SecuredSide[] {
  return Array.from({ length: rounds }, (_, round) =>
    round % 2 === 0 ? sides : sides.toReversed(),
  ).flat()
}
