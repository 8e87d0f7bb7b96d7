import { expect, test } from 'vitest'
import { runSeed } from './campaign.ts'

test.for([1, 2, 3, 4, 5, 6])(
  'seed %i: a tiered topic keeps its records and leaves no object behind while brokers and the bucket fail',
  { tags: 'thorough' },
  async (seed) => {
    const { events, failure } = await runSeed(seed)
    expect(failure).toBeUndefined()
    expect(events.get('a final read has remote records')).toBeGreaterThan(0)
  },
)
