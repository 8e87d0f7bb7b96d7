import fc from 'fast-check'
import { expect, test } from 'vitest'
import { isMaximallyInSync, minInSyncOf } from '../../src/partition/role/role.ts'
import { LeaderModel, REPLICAS } from '../leader-model.ts'

const follower = fc.constantFrom(...REPLICAS.filter((id) => id !== 1))

/** Random events between a leader, its followers and the controller, in any order. */
const steps = fc.array(
  fc.oneof(
    { weight: 4, arbitrary: fc.record({ kind: fc.constant('append' as const) }) },
    {
      weight: 8,
      arbitrary: fc.record({ kind: fc.constant('fetch' as const), id: follower, gets: fc.nat(3) }),
    },
    { weight: 3, arbitrary: fc.record({ kind: fc.constantFrom('wait', 'wait', 'look') }) },
    {
      weight: 3,
      arbitrary: fc.record({ kind: fc.constantFrom('decide', 'answer', 'lose', 'publish') }),
    },
    { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('fence', 'usurp'), id: follower }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('reelect', 'repeat') }) },
  ),
  { maxLength: 80, size: 'max' },
)

test('committed records are on every electable replica, whatever is delayed', () => {
  fc.assert(
    fc.property(steps, fc.integer({ min: 1, max: 3 }), (plan, minInSync) => {
      const model = new LeaderModel(minInSync)
      let problem: string | undefined
      for (const step of plan) {
        const { highWatermark, role } = model
        model.take(step)
        problem ??= problemOf(model, role.epoch, highWatermark, minInSync)
      }
      expect(problem).toBeUndefined()
    }),
    { numRuns: 10_000 },
  )
})

/**
 * Returns the invariant that the latest simulation step violated, if any. The leader epoch and high watermark
 * arguments are the values from before that step.
 */
function problemOf(
  model: LeaderModel,
  epoch: number,
  before: number,
  minInSync: number,
): string | undefined {
  const { committed, electable, highWatermark, role } = model
  if (role.epoch === epoch && highWatermark < before) return 'the high watermark has fallen'
  const lacking = electable.find((id) => model.endOf(id) < committed)
  if (lacking !== undefined) return `replica ${lacking} may be elected and lacks what is committed`
  if (highWatermark <= before) return undefined
  if (role.inSync.length < minInSyncOf(role, minInSync)) return 'too few replicas have it'
  const behind = role.followers.find(
    ({ id, logEndOffset }) => isMaximallyInSync(role, id) && logEndOffset < highWatermark,
  )
  return behind === undefined ? undefined : `replica ${behind.id} is not known to have it`
}
