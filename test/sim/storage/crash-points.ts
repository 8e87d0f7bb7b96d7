import type { Disk } from '@samsa/base'
import type { LogLimits } from '@samsa/log'
import {
  type CrashMode,
  crashModes,
  type SimHost,
  Simulation,
  type VolumeImage,
} from '@samsa/testkit'
import { LogDriver } from './log-driver.ts'
import type { TopicGuarantees } from './guarantees.ts'
import { format } from './storage-node.ts'

/** A crash test script: a sequence of operations on a node's logs. It must cause at least a hundred disk operations. */
export interface CrashScript {
  readonly name: string
  readonly limits?: Partial<LogLimits>
  run(driver: LogDriver): Promise<void>
}

/** The kind of simulated crash: `process` is a SIGKILL, and the others are power losses. */
export type CrashKind = 'process' | CrashMode
export const crashKinds: readonly CrashKind[] = ['process', ...crashModes]

/** A point at which the test can simulate a crash: the state of the disk just before a disk operation takes effect. */
export interface CrashPoint {
  readonly operation: string
  readonly image: VolumeImage
  readonly topics: readonly TopicGuarantees[]
  /**
   * True if a crash here is equivalent to one at the previous crash point: neither the disk nor the set of records
   * that must survive has changed.
   */
  readonly isSame: boolean
}

const reading = new Set(['status', 'list', 'volume', 'read', 'close'])

/** The disk operations that a crash test script performed. */
export interface Recording {
  readonly points: readonly CrashPoint[]
  /** Names of the disk interface methods that were called. */
  readonly calls: ReadonlySet<string>
}

/**
 * Runs a crash test's operations once, without crashing. Before each disk operation, records the disk contents and
 * the data that would have to survive a crash there. Rejects if data is lost even without a crash.
 */
export async function record(script: CrashScript, seed: number): Promise<Recording> {
  // With any seed, some scripts stop with syncs of the whole file system and the others with fsyncs.
  const fileSystemSyncChance = (seed + script.name.length) % 2
  const simulation = new Simulation({ seed, settings: { fileSystemSyncChance } })
  const host = simulation.host('node')
  await format(simulation, host)
  const calls = watchCalls(host)
  const driver = new LogDriver(host, simulation.random('script'), script.limits ?? {})
  const points: CrashPoint[] = []
  let last = ''
  const broken: unknown[] = []
  const promisesNow = (): readonly TopicGuarantees[] => {
    try {
      return driver.guarantees()
    } catch (error) {
      // Save the error and rethrow it later. This code runs inside a simulated disk operation, so the node would
      // take an exception for a disk failure.
      broken.push(error)
      return []
    }
  }
  host.volume.watch((operation, path) => {
    const topics = promisesNow()
    const before = points.at(-1)
    const isSame = reading.has(last) && before !== undefined && areSame(before.topics, topics)
    const image = isSame ? before.image : host.volume.image()
    points.push({ operation: `${operation} ${path}`, image, topics, isSame })
    last = operation
  })
  await simulation
    .complete(async () => {
      await driver.start()
      await script.run(driver)
    })
    .catch((error: unknown) => broken.push(error))
  host.volume.watch(undefined)
  if (broken.length > 0) throw broken[0]
  return { points, calls }
}

function areSame(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one.length === other.length && one.every((topic, index) => topic === other[index])
}

function watchCalls(host: SimHost): ReadonlySet<string> {
  const calls = new Set<string>()
  const { disk } = host.doors
  const watched = new Proxy(disk, {
    get: (target, name: keyof Disk) => {
      const method = target[name]
      if (method !== undefined) calls.add(name)
      return method?.bind(target)
    },
  })
  Object.assign(host.doors, { disk: watched })
  return calls
}
