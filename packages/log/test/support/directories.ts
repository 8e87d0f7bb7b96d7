import { mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type BrokerError, type Disk, type Offset, type Uuid, uuid, ZERO_UUID } from '@samsa/base'
import { defaultLogConfig, openLogManager, writeMetaProperties } from '@samsa/log'
import type {
  LogConfig,
  LogManager,
  LogSources,
  PartitionLog,
  PartitionAssignments,
  AssignedPartition,
} from '@samsa/log'
import { FailingDisk } from '@samsa/testkit/failing-disk'
import { countingDisk } from './counting-disk.ts'
import { CLUSTER_ID, TOPIC_ID, LogFixture } from './log-fixture.ts'

export const config: LogConfig = {
  ...defaultLogConfig,
  segmentBytes: 2000,
  fileDeleteDelayMs: 20,
}

type ManagerOptions = Partial<Parameters<typeof openLogManager>[0]>

interface Metadata extends Partial<AssignedPartition> {
  /** If false, the test partition `t-0` is not assigned to this broker. */
  readonly isAssigned?: boolean
  readonly knowsDirectories?: boolean
  readonly missing?: readonly Uuid[]
  readonly dropped?: readonly Uuid[]
}

/**
 * Builds metadata with the single partition `t-0`. By default its only replica is on this broker, with no assigned
 * directory.
 */
export function assignmentsOf(metadata: Metadata = {}): PartitionAssignments {
  const { isAssigned = true, knowsDirectories = true, missing = [], dropped = [] } = metadata
  const placed = { topic: 't', topicId: TOPIC_ID, partition: 0, directoryId: ZERO_UUID }
  const all = isAssigned
    ? [{ ...placed, isHeldElsewhere: false, isOnlyReplica: true, ...metadata }]
    : []
  return {
    all: () => all,
    byName: (topic, index) => all.find((it) => it.topic === topic && it.partition === index),
    knows: () => knowsDirectories,
    missing: new Map(missing.map((id) => [id, '/mnt/away'])),
    dropped: new Map(dropped.map((id) => [id, '/mnt/away'])),
  }
}

/** Three formatted log directories on a disk with injectable failures. */
export class Directories implements AsyncDisposable {
  readonly fixture: LogFixture
  readonly paths: readonly string[]
  /** The log directory failures that the log manager reported. */
  readonly lost: string[]
  #failing: FailingDisk | undefined

  private constructor(options: ConstructorParameters<typeof LogFixture>[0]) {
    const diskOn = (below: Disk) => {
      this.#failing = new FailingDisk(below)
      return countingDisk(this.#failing.disk)
    }
    this.fixture = new LogFixture({ diskOn, ...options })
    this.fixture.clock.setWallMs(2000)
    this.paths = ['a', 'b', 'c'].map((name) => join(this.fixture.directory, name))
    this.lost = []
  }

  static async make(
    options: ConstructorParameters<typeof LogFixture>[0] = {},
  ): Promise<Directories> {
    const made = new Directories(options)
    const { disk, dependencies } = made.fixture
    for (const path of made.paths) {
      mkdirSync(path)
      const directoryId = dependencies.doors.random.uuid()
      await writeMetaProperties(disk, path, { clusterId: CLUSTER_ID, nodeId: 1, directoryId })
    }
    return made
  }

  idOf(index: number): Uuid {
    const text = readFileSync(join(this.paths[index]!, 'meta.properties'), 'utf8')
    return uuid(/^directory.id=(.*)$/m.exec(text)![1]!)
  }

  get failing(): FailingDisk {
    return this.#failing!
  }

  async open(
    options: ManagerOptions = {},
    sources: Partial<LogSources> = {},
    places?: PartitionAssignments,
  ): Promise<LogManager> {
    const manager = await this.fixture.openManager({
      directories: this.paths,
      onDirectoryLost: ({ path }, error: BrokerError) => {
        this.lost.push(`${path.at(-1)} ${error.code}`)
      },
      ...options,
    })
    await manager.load(() => config, places)
    const highWatermark = ({ logEndOffset }: PartitionLog): Offset => logEndOffset
    manager.start({ brokerEpoch: () => 5, highWatermark, ...sources })
    return manager
  }

  make(manager: LogManager, partition: number = 0): Promise<PartitionLog> {
    const { directoryId } = manager.directories[0]!.meta
    return manager.getOrCreate('t', TOPIC_ID, partition, config, { isNew: true, directoryId })
  }

  /**
   * Lists the partition directories of topic `t`, including stray, future and deleted ones. `a t-0` means that
   * `t-0` is in log directory `a`.
   */
  folders(): string[] {
    return this.paths.flatMap((path) =>
      readdirSync(path)
        .filter((name) => name.startsWith('t-'))
        .map((name) => `${path.at(-1)} ${name.replace(/[0-9a-f]{32}/, '*')}`),
    )
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.fixture[Symbol.asyncDispose]()
  }
}
