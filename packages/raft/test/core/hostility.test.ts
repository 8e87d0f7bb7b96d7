import { expect, test } from 'vitest'
import { LoneReplica } from './support/lone-replica.ts'

const SEEDS = 400
const STEPS = 400

test('for any messages from peers, a replica either continues or fails with a reason', () => {
  const roles = new Set<string>()
  for (let seed = 1; seed <= SEEDS; seed++) {
    const replica = new LoneReplica(seed)
    for (let count = 0; count < STEPS && !replica.hasFailed; count++) {
      try {
        roles.add(replica.live().role.name)
      } catch (error) {
        throw new Error(`seed ${seed}, step ${count}: ${String(error)}`, { cause: error })
      }
    }
  }
  expect(roles.size).toBe(6)
})
