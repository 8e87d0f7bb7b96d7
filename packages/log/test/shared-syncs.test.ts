/** A clean shutdown in which the logs of a directory share syncs of their whole file system. */
import { createMemoryPool, createMetrics, type Disk, silentLogger } from '@samsa/base'
import { defaultLogConfig, openLogManager, writeMetaProperties } from '@samsa/log'
import type { LogManager, PartitionLog } from '@samsa/log'
import { type CrashMode, crashModes, type SimHost, Simulation } from '@samsa/testkit'
import { expect, test, vi } from 'vitest'
import { SharedSyncs } from '../src/files/shared-syncs.ts'
import { batchOf } from './support/batches.ts'
import { append } from './support/log-calls.ts'
import { CLUSTER_ID, TOPIC_ID, tools } from './support/log-fixture.ts'
import { appendAsCoordinator, markerOf, transactional } from './support/transactions.ts'

const MARKER = '/a/.kafka_cleanshutdown'
const MANIFEST = 'segment-manifest'
const EPOCHS = 'leader-epoch-checkpoint'

type Volume = SimHost['volume']
type Files = ReadonlyMap<string, string>

interface Setup {
  readonly partitions: number
  readonly seed?: number
  /** A path that the disk reports to be on another file system. */
  readonly linked?: string
}

interface TestNode {
  readonly manager: LogManager
  readonly logs: readonly PartitionLog[]
  readonly volume: Volume
  /** The names of the disk's methods that were called since the appends, each with its path if it takes one. */
  readonly calls: readonly string[]
  readonly afterPowerFailure: (mode: CrashMode) => Files
}

function filesOf(volume: Volume): Files {
  const hexOf = (path: string): string => Buffer.from(volume.bytesOf(path)!).toString('hex')
  return new Map(volume.filePaths().map((path) => [path, hexOf(path)]))
}

function recordCalls(below: Disk, calls: string[], linked: string | undefined): Disk {
  const status: Disk['status'] = async (path) => {
    const found = await below.status(path)
    return found && path === linked ? { ...found, device: -1 } : found
  }
  return new Proxy(below, {
    get: (target, name: keyof Disk) => {
      const method: unknown = name === 'status' ? status : Reflect.get(target, name)
      if (typeof method !== 'function') return method
      return (...args: unknown[]): unknown => {
        calls.push(typeof args[0] === 'string' ? `${name} ${args[0]}` : name)
        return Reflect.apply(method, target, args)
      }
    },
  })
}

/** Runs a test on a simulated node whose logs each have an unsynced batch and an aborted transaction. */
function withNode<Result>(
  { linked, partitions, seed = 1 }: Setup,
  work: (node: TestNode) => Promise<Result>,
): Promise<Result> {
  const simulation = new Simulation({ seed, settings: { fileSystemSyncChance: 1 } })
  const { doors, volume } = simulation.host('node')
  const copy = simulation.host('copy').volume
  const afterPowerFailure = (mode: CrashMode): Files => {
    copy.restore(volume.image())
    copy.crash(mode)
    return filesOf(copy)
  }
  return simulation.complete(async () => {
    const node = { clusterId: CLUSTER_ID, nodeId: 1 }
    volume.makeDirectories('/a')
    await writeMetaProperties(doors.disk, '/a', { ...node, directoryId: doors.random.uuid() })
    const calls: string[] = []
    const manager = await openLogManager({
      ...node,
      ...tools,
      doors: { ...doors, disk: recordCalls(doors.disk, calls, linked) },
      directories: ['/a'],
      limits: { loadConcurrencyMax: 2 },
      memory: createMemoryPool(),
      logger: silentLogger,
      metrics: createMetrics(),
    })
    await manager.load(() => defaultLogConfig)
    const logs: PartitionLog[] = []
    for (let partition = 0; partition < partitions; partition++) {
      const log = await manager.getOrCreate('t', TOPIC_ID, partition, defaultLogConfig)
      await append(log, batchOf())
      await appendAsCoordinator(log, transactional(1))
      await appendAsCoordinator(log, markerOf(1, 'abort'))
      logs.push(log)
    }
    calls.length = 0
    return work({ manager, logs, volume, calls, afterPowerFailure })
  })
}

test('a clean shutdown needs no more syncs for many logs than for few', async () => {
  const listSyncs = (partitions: number): Promise<readonly string[]> =>
    withNode({ partitions }, async ({ manager, calls }) => {
      await manager.close()
      return calls.filter((call) => /^(datasync|syncDirectory|syncFileSystem)/.test(call))
    })
  const few = await listSyncs(3)
  expect(few).toContain('syncFileSystem /a')
  expect(await listSyncs(40)).toHaveLength(few.length)
})

test.each([1, 2, 3])('a power failure finds no file ahead of those it describes, seed %i', (seed) =>
  withNode({ partitions: 3, seed }, async ({ manager, logs, volume, afterPowerFailure }) => {
    const crashes: { files: Files; recoveryPoints: readonly number[] }[] = []
    volume.watch(() => {
      const recoveryPoints = logs.map(({ recoveryPoint }) => recoveryPoint)
      for (const mode of crashModes)
        crashes.push({ files: afterPowerFailure(mode), recoveryPoints })
    })
    await manager.close()
    volume.watch(undefined)
    const closed = filesOf(volume)
    expect(afterPowerFailure('dropUnsynced')).toEqual(closed)
    expect(closed.has(MARKER)).toBe(true)
    for (const [index, { path }] of logs.entries()) {
      const own = [...closed].filter(([name]) => name.startsWith(`${path}/`))
      const described = own.filter(([name]) => /\.(log|txnindex|snapshot)$|checkpoint$/.test(name))
      const manifest = own.filter(([name]) => name === `${path}/${MANIFEST}`)
      expect([described.length, manifest.length]).toEqual([4, 1])
      const epochs = described.filter(([name]) => name.endsWith(EPOCHS))
      for (const { files, recoveryPoints } of crashes) {
        const expectWhole = (expected: typeof own): void =>
          expect(expected.map(([name]) => [name, files.get(name)])).toEqual(expected)
        if (files.has(`${path}/${EPOCHS}`)) expectWhole(epochs)
        if (files.has(`${path}/${MANIFEST}`) || recoveryPoints[index]! > 0)
          expectWhole([...described, ...manifest])
        if (files.has(MARKER)) expectWhole(own)
      }
    }
  }),
)

test.each(['.log', '.snapshot', `${EPOCHS}.tmp`, `${MANIFEST}.tmp`, '.timeindex'])(
  'a failed sync of one %s file leaves no clean shutdown marker, though later syncs succeed',
  (path) =>
    withNode({ partitions: 3 }, async ({ manager, volume }) => {
      const fault = volume.faults.inject({ operation: 'datasync', code: 'DISK_IO', path })
      await manager.close()
      expect(fault.hits).toBe(1)
      expect(manager.directories[0]!.isOffline).toBe(true)
      expect(volume.filePaths()).not.toContain(MARKER)
    }),
)

test('a partition directory on another file system gets syncs of its own', () =>
  withNode({ partitions: 3, linked: '/a/t-1' }, async ({ manager, calls }) => {
    await manager.close()
    const synced = calls.filter((call) => call.startsWith('syncDirectory /a/'))
    expect(new Set(synced)).toEqual(new Set(['syncDirectory /a/t-1']))
  }))

test('logs that arrive one by one during a slow sync share the next one', async () => {
  const { clock, disk } = new Simulation({ seed: 1 }).host('node').doors
  const slow = Promise.withResolvers<void>()
  const syncAll = vi.fn<() => Promise<void>>(() => slow.promise)
  const syncs = new SharedSyncs(disk, clock, syncAll, 64)
  const closing: Promise<void>[] = []
  for (let log = 0; log < 20; log++) {
    closing.push(syncs.run(() => Promise.resolve()))
    await new Promise((resolve) => setImmediate(resolve))
  }
  slow.resolve()
  await Promise.all(closing)
  expect(syncAll).toHaveBeenCalledTimes(2)
})

test.each(['.snapshot', `${EPOCHS}.tmp`, `${MANIFEST}.tmp`, '.timeindex'])(
  'without space for one %s file, every batch is durable but there is no clean shutdown marker',
  (name) =>
    withNode({ partitions: 3 }, async ({ manager, volume, afterPowerFailure }) => {
      const segments = [...filesOf(volume)].filter(([path]) => path.endsWith('.log'))
      const fault = volume.faults.inject({ operation: 'write', code: 'DISK_FULL', path: name })
      await manager.close()
      expect(fault.hits).toBe(1)
      const files = afterPowerFailure('dropUnsynced')
      expect(segments.map(([path]) => [path, files.get(path)])).toEqual(segments)
      expect(volume.filePaths()).not.toContain(MARKER)
    }),
)
