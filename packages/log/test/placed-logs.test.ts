import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { offset, type Uuid, uuid, ZERO_UUID } from '@samsa/base'
import type { LogManager, PartitionPlaces, PlacedPartition } from '@samsa/log'
import { expect, test } from 'vitest'
import { batchOf } from './support/batches.ts'
import { config, Directories } from './support/directories.ts'
import { append } from './support/log-calls.ts'
import { TOPIC_ID } from './support/workshop.ts'

const HIGH_WATERMARKS = 'replication-offset-checkpoint'
const OTHER_ID = uuid('vZkpshDwT8WYDQSkk0Bg5A')

interface Told {
  /** Topic ids by topic; all partitions of each lie in the first directory. */
  readonly topics?: Readonly<Record<string, Uuid>>
  readonly directoryId?: Uuid
  readonly known?: boolean
  readonly missing?: readonly (readonly [Uuid, string])[]
}

/** What a metadata image would say. */
function told({ topics = {}, directoryId = ZERO_UUID, known = true, missing = [] }: Told = {}) {
  const placed = (topic: string): PlacedPartition | undefined => {
    const topicId = topics[topic]
    return topicId === undefined ? undefined : { topic, topicId, directoryId }
  }
  const places: PartitionPlaces = {
    byName: placed,
    byId: (topicId) => placed(Object.keys(topics).find((name) => topics[name] === topicId) ?? ''),
    knows: () => known,
    missing: new Map(missing),
  }
  return places
}

const known = told({ topics: { t: TOPIC_ID } })
const unknown = told()

/** `t-0` with so many records, in the first directory, by a node that has stopped. */
async function written(directories: Directories, count: number): Promise<void> {
  const manager = await directories.open()
  const log = await directories.make(manager)
  for (let index = 0; index < count; index += 1) await append(log, batchOf())
  await manager.close()
}

const ends = (manager: LogManager): unknown[] =>
  [...manager.all()].map(({ name, logEndOffset }) => [name, logEndOffset])

/** Moves a folder from one log directory to another, or copies it. */
function put(directories: Directories, how: 'copy' | 'move', from: number, to: number): void {
  const [source, target] = [from, to].map((index) => join(directories.paths[index]!, 't-0'))
  if (how === 'copy') cpSync(source!, target!, { recursive: true })
  else renameSync(source!, target!)
}

test('what the metadata does not know is kept aside, and back in its place once it is known', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  const without = await directories.open({}, {}, unknown)
  expect([ends(without), directories.folders()]).toEqual([[], ['a t-0.*-stray']])
  await without.close()
  const still = await directories.open({}, {}, told({ topics: { t: OTHER_ID } }))
  expect(directories.folders()).toEqual(['a t-0.*-stray'])
  await still.close()
  const again = await directories.open({}, {}, known)
  expect([ends(again), directories.folders()]).toEqual([[['t-0', 5]], ['a t-0']])
  expect((await append(again.get('t', 0)!, batchOf())).baseOffset).toBe(5)
})

test('a stray takes the place of a log that never had a record, and of no other', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  await (await directories.open({}, {}, unknown)).close()
  await written(directories, 0)
  const again = await directories.open({}, {}, known)
  expect(ends(again)).toEqual([['t-0', 5]])
  await again.close()

  await (await directories.open({}, {}, unknown)).close()
  await written(directories, 1)
  const newer = await directories.open({}, {}, known)
  expect(ends(newer)).toEqual([['t-0', 1]])
  expect(directories.folders()).toContain('a t-0.*-stray')
})

test('a folder that somebody has renamed is the partition that is in it, unless that is here', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  const [a, b] = directories.paths as [string, string]
  cpSync(join(a, 't-0'), join(a, 't-backup-0'), { recursive: true })
  const withCopy = await directories.open({}, {}, known)
  expect([ends(withCopy), directories.folders()]).toEqual([[['t-0', 5]], ['a t-0', 'a t-backup-0']])
  await withCopy.close()
  rmSync(join(a, 't-backup-0'), { recursive: true })
  renameSync(join(a, 't-0'), join(b, 'tt-0'))
  const manager = await directories.open({}, {}, known)
  expect([ends(manager), directories.folders()]).toEqual([[['t-0', 5]], ['b t-0']])
})

test('records that were set aside, and that the partition lacks, are told of', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  const [path] = directories.paths as [string]
  const stray = join(path, `t-0.${'0'.repeat(32)}-stray`)
  renameSync(join(path, 't-0'), stray)
  await written(directories, 1)
  const told = (): unknown[] =>
    directories.workshop.logger.lines.filter((line) => line.includes('lacks records'))
  await (await directories.open({}, {}, known)).close()
  expect(told()).toEqual([expect.stringMatching(/offsets 0 to 0, .*-stray \(offsets 0 to 4, /)])
  rmSync(stray, { recursive: true })
  cpSync(join(path, 't-0'), stray, { recursive: true })
  expect(ends(await directories.open({}, {}, known))).toEqual([['t-0', 1]])
  expect(told().length).toBe(1)
})

test('a partition whose folder was removed is reported as a loss, once', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  rmSync(join(directories.paths[0]!, 't-0'), { recursive: true })
  const manager = await directories.open({}, {}, known)
  expect(manager.lossesAtLoad).toEqual([
    { topic: 't', partition: 0, expectedEndOffset: 5, logEndOffset: undefined },
  ])
  expect(directories.workshop.logger.lines.join()).toContain('partitions have lost records')
  await manager.close()
  expect((await directories.open({}, {}, known)).lossesAtLoad).toEqual([])
})

test('a log that ends before its checkpoints is reported as a loss', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  const segment = join(directories.paths[0]!, 't-0', `${'0'.repeat(20)}.log`)
  writeFileSync(segment, readFileSync(segment).subarray(0, -1))
  expect((await directories.open({}, {}, known)).lossesAtLoad).toEqual([
    { topic: 't', partition: 0, expectedEndOffset: 5, logEndOffset: 4 },
  ])
})

test('a crash in the middle of a truncation is no loss', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  const manager = await directories.open({}, {}, known)
  // The sync comes right after the segment is truncated.
  directories.failing.fail(['datasync'], /t-0\/0+\.log$/)
  await expect(manager.get('t', 0)!.truncateTo(offset(2))).rejects.toThrow(/truncation failed/)
  await manager.abandon()
  const again = await directories.open({}, {}, known)
  expect([ends(again), again.lossesAtLoad]).toEqual([[['t-0', 2]], []])
})

test('a topic that was deleted and created again has lost nothing', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  const recreated = told({ topics: { t: OTHER_ID } })
  const manager = await directories.open({}, {}, known)
  await manager.delete('t', 0)
  await manager.getOrCreate('t', OTHER_ID, 0, config)
  await manager.abandon()
  const again = await directories.open({}, {}, recreated)
  expect(again.lossesAtLoad).toEqual([])
  await append(again.get('t', 0)!, batchOf())
  await again.close()
  expect((await directories.open({}, {}, known)).lossesAtLoad).toEqual([])
})

test('a folder that comes from a node that has crashed is checked, wherever it is put', async () => {
  await using directories = await Directories.make()
  const crashed = await directories.open()
  const log = await directories.make(crashed)
  for (let index = 0; index < 60; index += 1) await append(log, batchOf())
  expect(log.segmentCount).toBeGreaterThan(1)
  await crashed.abandon()
  const [a, b] = directories.paths as [string, string]
  const firstSegment = join(a, 't-0', `${'0'.repeat(20)}.log`)
  const bytes = readFileSync(firstSegment)
  bytes[bytes.length - 1]! ^= 1
  writeFileSync(firstSegment, bytes)
  renameSync(join(a, 't-0'), join(directories.workshop.directory, 't-0'))
  await (await directories.open()).close()
  renameSync(join(directories.workshop.directory, 't-0'), join(b, 't-0'))
  const [[, end]] = ends(await directories.open({}, {}, known)) as [[string, number]]
  expect(end).toBeLessThan(60)
})

test('what lies in a directory that the metadata has never heard of is left as it is', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  const foreign = await directories.open({}, {}, told({ known: false }))
  expect([ends(foreign), directories.folders()]).toEqual([[], ['a t-0']])
  // Its place is needed, and the directory is this node's by now.
  const made = await foreign.getOrCreate('t', OTHER_ID, 0, config, {
    isNew: true,
    directoryId: foreign.directories[0]!.meta.directoryId,
  })
  expect([made.logEndOffset, directories.folders()]).toEqual([0, ['a t-0', 'a t-0.*-stray']])
})

test('a folder that is the topic of an earlier day is not taken for that of today', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  put(directories, 'move', 0, 1)
  const manager = await directories.open({ directories: [directories.paths[0]!] })
  const log = await manager.getOrCreate('t', OTHER_ID, 0, config)
  await append(log, batchOf())
  await manager.close()
  const again = await directories.open({}, {}, told({ topics: { t: OTHER_ID } }))
  expect([ends(again), directories.folders()]).toEqual([[['t-0', 1]], ['a t-0', 'b t-0.*-stray']])
})

test('of two logs the one that has all the other has is kept, however they came about', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  put(directories, 'copy', 0, 1)
  const same = await directories.open({}, {}, known)
  expect(directories.folders()).toEqual(['a t-0', 'b t-0.*-stray'])
  await append(same.get('t', 0)!, batchOf())
  await same.close()
  const [stray] = readdirSync(directories.paths[1]!).filter((name) => name.endsWith('-stray'))
  renameSync(join(directories.paths[1]!, stray!), join(directories.paths[1]!, 't-0'))
  const manager = await directories.open({}, {}, known)
  expect([ends(manager), directories.folders()]).toEqual([[['t-0', 6]], ['a t-0', 'b t-0.*-stray']])
})

test('the log that is kept does not get the high watermark of the one that is set aside', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  put(directories, 'copy', 0, 1)
  const checkpoint = (index: number, at: number): void =>
    writeFileSync(join(directories.paths[index]!, HIGH_WATERMARKS), `0\n1\nt 0 ${at}\n`)
  checkpoint(0, 2)
  checkpoint(1, 5)
  const manager = await directories.open({}, {}, known)
  expect(directories.folders()).toEqual(['a t-0', 'b t-0.*-stray'])
  expect(manager.checkpointedHighWatermark('t', 0)).toBe(2)
})

test('a log that began anew while a disk was away does not push out what is on the disk', async () => {
  await using directories = await Directories.make()
  await written(directories, 10)
  renameSync(join(directories.paths[0]!, 't-0'), join(directories.workshop.directory, 'away'))
  const meanwhile = await directories.open()
  const anew = await directories.make(meanwhile)
  await append(anew, batchOf(), { leaderEpoch: 7 })
  await meanwhile.close()
  put(directories, 'move', 0, 1)
  renameSync(join(directories.workshop.directory, 'away'), join(directories.paths[0]!, 't-0'))

  const manager = await directories.open({}, {}, known)
  expect([ends(manager), directories.folders()]).toEqual([[], ['a t-0', 'b t-0']])
  const asked = manager.getOrCreate('t', TOPIC_ID, 0, config, { isNew: false })
  const [a, b] = directories.paths.map((path) => join(path, 't-0'))
  await expect(asked).rejects.toMatchObject({
    code: 'LOG_RIVALS',
    message: expect.stringMatching(
      new RegExp(`${a} \\(offsets 0 to 9, \\d+ bytes\\) and ${b} \\(offsets 0 to 0, \\d+ bytes\\)`),
    ),
  })
  await manager.close()
  rmSync(b!, { recursive: true })
  expect(ends(await directories.open({}, {}, known))).toEqual([['t-0', 10]])
})

test('a deleted partition takes with it all of the logs that claimed to be it', async () => {
  await using directories = await Directories.make()
  await written(directories, 3)
  put(directories, 'move', 0, 1)
  const meanwhile = await directories.open({ directories: [directories.paths[0]!] })
  await append(await directories.make(meanwhile), batchOf(), { leaderEpoch: 7 })
  await meanwhile.close()
  const manager = await directories.open({}, {}, known)
  await manager.delete('t', 0)
  expect((await manager.getOrCreate('t', OTHER_ID, 0, config)).logEndOffset).toBe(0)
  await expect.poll(() => directories.folders()).toEqual(['a t-0'])
})

test('a partition whose directory is not here is not made anew, and no stray stands in for it', async () => {
  await using directories = await Directories.make()
  await written(directories, 5)
  await (await directories.open({}, {}, unknown)).close()
  const away = told({
    topics: { t: TOPIC_ID },
    directoryId: OTHER_ID,
    missing: [[OTHER_ID, '/mnt/away']],
  })
  const manager = await directories.open({}, {}, away)
  for (const directoryId of [OTHER_ID, ZERO_UUID]) {
    const asked = manager.getOrCreate('t', TOPIC_ID, 0, config, { isNew: false, directoryId })
    await expect(asked).rejects.toThrow(/t-0 is offline: it lies in \/mnt\/away, which is away/)
  }
  expect(directories.folders()).toEqual(['a t-0.*-stray'])
  expect((await manager.getOrCreate('new', TOPIC_ID, 0, config)).logEndOffset).toBe(0)
})

test('a partition that other nodes have begins anew where its directory was replaced, not where it failed', async () => {
  await using directories = await Directories.make()
  const missing = [[OTHER_ID, '/mnt/away']] as const
  const away = told({ topics: { t: TOPIC_ID }, directoryId: OTHER_ID, missing })
  const manager = await directories.open({}, {}, away)
  const placement = { isNew: false, isHeldElsewhere: true, directoryId: OTHER_ID }
  expect((await manager.getOrCreate('t', TOPIC_ID, 0, config, placement)).logEndOffset).toBe(0)
  await manager.close()
  rmSync(join(directories.paths[1]!, 'meta.properties'))
  mkdirSync(join(directories.paths[1]!, 'meta.properties'))
  const broken = await directories.open({}, {}, away)
  const asked = broken.getOrCreate('t', TOPIC_ID, 1, config, placement)
  await expect(asked).rejects.toThrow(/it may lie in .*, which is lost/)
})

test("empty folders that nobody knows are nobody's partitions", async () => {
  await using directories = await Directories.make()
  mkdirSync(join(directories.paths[0]!, 'backup-1'))
  const manager = await directories.open({}, {}, unknown)
  expect(ends(manager)).toEqual([])
  expect(readdirSync(join(directories.paths[0]!, 'backup-1'))).toEqual([])
})
