import { expect, test } from 'vitest'
import { transcript } from '../support/transcript.ts'

test.each([
  'create-topics',
  'delete-topics',
  'create-partitions',
  'create-partitions-while-moving',
  'registration',
  'heartbeats',
  'directories',
  'old-levels',
  'eligible-leader-replicas',
  'elect-leaders',
  'alter-partition',
  'elections',
  'reassignments',
  'update-features',
  'unregister-broker',
])('%s: the controller’s records and responses match the reviewed transcript', (name) => {
  const { recorded, run } = transcript(name)
  expect(run).toBe(recorded)
})
