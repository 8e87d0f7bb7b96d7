import { expect, test } from 'vitest'
import { assignJobs, assignWithPinned } from '../src/herder/assign-jobs.ts'
import { ConfigState, configEntries } from '../src/storage/config-state.ts'
import { jobsOf } from '../src/storage/job.ts'
import { decodeOffsetsFile, encodeOffsetsFile } from '../src/storage/offsets-file.ts'

test('an offsets file is read back, and a truncated one is refused', () => {
  const entries = new Map([
    ['["a",{"f":"é"}]', '{"p":1}'],
    ['["b",{}]', '{"p":2}'],
  ])
  const bytes = encodeOffsetsFile(entries)
  expect(decodeOffsetsFile(bytes)).toEqual(entries)
  expect(() => decodeOffsetsFile(bytes.subarray(0, -1))).toThrow('damaged')
})

test('a commit whose task records were compacted away leaves the connector without tasks', () => {
  const state = new ConfigState()
  const entries = [configEntries.connector('a-1', {}), ...configEntries.tasks('a-1', [{}, {}])]
  for (const [offset, entry] of [...entries, ...entries.slice(2)].entries()) {
    state.replay(entry, offset)
    if (offset === 3) expect(state.connectors.get('a-1')?.tasks).toHaveLength(2)
  }
  expect(state.connectors.get('a-1')?.tasks).toEqual([])
})

test('a job that two workers claim is revoked from one and assigned to none', () => {
  const jobs = jobsOf('a', 0)
  const workers = ['x', 'y'].map((url) => ({ url, owned: jobs }))
  expect(
    assignJobs({ workers, jobs, previous: undefined, nowMs: 0, delayMsMax: 0 }).changes,
  ).toEqual([
    { assigned: [], revoked: [] },
    { assigned: [], revoked: jobs },
  ])
})

test('a pinned job goes to the leader, but only after its worker has given it up', () => {
  const [connector, task] = [
    { connector: 'a', task: -1 },
    { connector: 'a', task: 0 },
  ]
  const assign = (owned: (typeof task)[]) => {
    const workers = [
      { url: 'other', owned },
      { url: 'leader', owned: [] },
    ]
    const input = { workers, jobs: [connector, task], previous: undefined, nowMs: 0, delayMsMax: 0 }
    return assignWithPinned(input, 1, (job) => job.task === -1).changes
  }
  expect(assign([connector, task])).toEqual([
    { assigned: [], revoked: [connector] },
    { assigned: [], revoked: [] },
  ])
  expect(assign([task])).toEqual([
    { assigned: [], revoked: [] },
    { assigned: [connector], revoked: [] },
  ])
})
