import { type Address, uuid, type Uuid } from '@samsa/base'

/** The disks of a node, as one who does not run it reads them. */
export interface NodeFiles {
  /** Sorted. */
  filePaths(): readonly string[]
  bytesOf(path: string): Uint8Array | undefined
}

/** A broker and controller as its operator knows it, simulated or a process. */
export interface OperatedNode {
  readonly id: number
  /** Of its machine, whatever id the node on it has. */
  readonly name: string
  readonly address: Address
  readonly controllerAddress: Address
  /** Its log directories; the metadata log is in the first. */
  readonly directories: readonly string[]
  readonly files: NodeFiles
  readonly isServing: boolean
  /** Does not wait until it serves. */
  start(): void
  stop(): Promise<void>
  /** For one that is down: it gets empty disks and this id, and starts next without a vote. */
  wipe(id: number): Promise<void>
}

/** Lines of a node's configuration by which much happens in little time. */
export const quickProperties: readonly string[] = [
  'offsets.topic.num.partitions=3',
  'group.initial.rebalance.delay.ms=0',
  'metadata.log.max.record.bytes.between.snapshots=2000',
  'broker.heartbeat.interval.ms=500',
  'broker.session.timeout.ms=3000',
  'replica.lag.time.max.ms=3000',
]

/** Of the directory that makes one of the first voters a voter. */
export const firstDirectoryId = (id: number): Uuid => uuid(`n${id}EXY6aqzQY-32P5TStzaA`)

/** Of the directory with its metadata log; undefined while that is not formatted. */
export function directoryIdOf({ directories, files }: OperatedNode): Uuid | undefined {
  const text = Buffer.from(files.bytesOf(`${directories[0]}/meta.properties`) ?? []).toString()
  const id = /^directory\.id=(.{22})$/m.exec(text)?.[1]
  return id === undefined ? undefined : uuid(id)
}
