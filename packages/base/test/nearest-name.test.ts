import { expect, test } from 'vitest'
import { nearestName } from '../src/index.ts'

const names = ['partitions', 'partition', 'replication-factor', 'to-earliest', 'to-latest']

test.each([
  ['partitons', 'partitions'],
  ['latest', undefined],
  ['replication', 'replication-factor'],
  // Expect no suggestion, because two of the known names start with this prefix.
  ['to-', undefined],
  ['re', undefined],
  ['nothing', undefined],
])('the suggestion for %s is %s', (written, meant) => {
  expect(nearestName(written, names)).toBe(meant)
})
