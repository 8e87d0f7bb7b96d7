import { expect, test } from 'vitest'
import { runSeed } from './campaign.ts'

test('every backup of a busy cluster restores its committed records and group offsets', async () => {
  const { events, failure } = await runSeed(3, undefined, 1)
  expect(failure).toBeUndefined()
  expect(events.get('a restore is checked')).toBeGreaterThan(1)
})
