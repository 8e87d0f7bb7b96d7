/** The metadata and assignments that Connect's workers exchange through JoinGroup and SyncGroup. */
import { Buffer } from 'node:buffer'
import type { Job } from '../storage/job.ts'

/** The names of Connect's rebalance protocols in JoinGroup, indexed by version. `default` is the eager protocol. */
export const protocolNames: readonly string[] = ['default', 'compatible', 'sessioned']

export interface Assignment {
  /** Whether the leader assigned nothing, because another worker had read further in the config topic than it had. */
  readonly isFailed: boolean
  readonly leader: string
  readonly leaderUrl: string
  readonly configOffset: number
  /** The worker's connectors and tasks. With a cooperative protocol, only those that it does not have yet. */
  readonly assigned: readonly Job[]
  readonly revoked: readonly Job[]
  /** The time after which the workers must rejoin, so that the connectors and tasks of a lost worker are assigned. */
  readonly delayMs: number
}

export interface WorkerMetadata {
  readonly url: string
  readonly configOffset: number
  readonly owned: readonly Job[]
}

function integer(size: 2 | 4 | 8, value: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(BigInt(value))
  return bytes.subarray(8 - size)
}

function text(value: string): Buffer[] {
  return [integer(2, Buffer.byteLength(value)), Buffer.from(value)]
}

function jobList(jobs: readonly Job[]): Buffer[] {
  const groups = Map.groupBy(jobs, (job) => job.connector)
  const parts = [...groups].flatMap(([name, own]) => [
    ...text(name),
    integer(4, own.length),
    ...own.map(({ task }) => integer(4, task)),
  ])
  return [integer(4, groups.size), ...parts]
}

export function encodeAssignment(version: number, assignment: Assignment): Uint8Array {
  return Buffer.concat([
    integer(2, version),
    integer(2, Number(assignment.isFailed)),
    ...text(assignment.leader),
    ...text(assignment.leaderUrl),
    integer(8, assignment.configOffset),
    ...jobList(assignment.assigned),
    ...(version === 0 ? [] : [...jobList(assignment.revoked), integer(4, assignment.delayMs)]),
  ])
}

export function encodeMetadata(
  version: number,
  { configOffset, owned, url }: WorkerMetadata,
): Uint8Array {
  const head = [integer(2, version), ...text(url), integer(8, configOffset)]
  if (version === 0) return Buffer.concat(head)
  const unused = { isFailed: false, leader: '', leaderUrl: '', revoked: [], delayMs: 0 }
  const current = encodeAssignment(version, { ...unused, configOffset, assigned: owned })
  return Buffer.concat([...head, integer(4, current.length), current])
}

/** Reads the fields of a worker's group metadata or assignment. Throws `RangeError` if the bytes are truncated. */
class Reader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes)
  }

  take(length: number): Buffer {
    if (length < 0 || this.#at + length > this.#bytes.length)
      throw new RangeError("a worker's group data is cut off")
    return this.#bytes.subarray(this.#at, (this.#at += length))
  }

  integer(size: 2 | 4 | 8): number {
    return size === 8 ? Number(this.take(8).readBigInt64BE()) : this.take(size).readIntBE(0, size)
  }

  text(): string {
    return this.take(this.integer(2)).toString()
  }

  jobs(): Job[] {
    const jobs: Job[] = []
    for (let connectors = this.integer(4); connectors > 0; connectors--) {
      const connector = this.text()
      for (let tasks = this.integer(4); tasks > 0; tasks--)
        jobs.push({ connector, task: this.integer(4) })
    }
    return jobs
  }
}

export function decodeAssignment(bytes: Uint8Array): Assignment {
  const reader = new Reader(bytes)
  const isEager = reader.integer(2) === 0
  return {
    isFailed: reader.integer(2) !== 0,
    leader: reader.text(),
    leaderUrl: reader.text(),
    configOffset: reader.integer(8),
    assigned: reader.jobs(),
    revoked: isEager ? [] : reader.jobs(),
    delayMs: isEager ? 0 : reader.integer(4),
  }
}

export function decodeMetadata(bytes: Uint8Array): WorkerMetadata {
  const reader = new Reader(bytes)
  const [version, url, configOffset] = [reader.integer(2), reader.text(), reader.integer(8)]
  const length = version === 0 ? 0 : reader.integer(4)
  return {
    url,
    configOffset,
    owned: length > 0 ? decodeAssignment(reader.take(length)).assigned : [],
  }
}
