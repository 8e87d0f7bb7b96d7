import { CODEC_LZ4, CODEC_NONE, CODEC_ZSTD } from '@samsa/protocol'

export interface BatchShape {
  readonly recordBytes: number
  readonly recordsPerBatch: number
  readonly codec?: number
}

/** A benchmark workload. At saturation, a request has one batch per partition, unless `isOneBatchPerRequest`. */
export interface WorkloadShape extends BatchShape {
  readonly name: string
  /**
   * `end-to-end` produces and consumes at a fixed rate. `clients` have their default settings: idempotent producers
   * with `acks=all`, and keyed records.
   */
  readonly kind: 'produce' | 'consume' | 'end-to-end' | 'clients'
  readonly codec: number
  readonly partitions: number
  /** Connections to each leader. */
  readonly connections: number
  /** Produce requests in flight per connection. */
  readonly inFlight: number
  readonly acks: 1 | -1
  /** The number of groups of `clients` that read every record at the log end. */
  readonly consumerGroups: number
  /** Whether each request of `produce` goes to one partition, the next in turn. */
  readonly isOneBatchPerRequest?: boolean
  /** The rate of `produce`, if it does not saturate the broker. */
  readonly megabytesPerSecond?: number
}

/** The most requests that an idempotent producer may have in flight on a connection. */
export const IN_FLIGHT_MAX = 5
/** The size of the topic that a `consume` workload reads repeatedly. */
export const CONSUMED_BYTES = 600e6

/** Like a Java producer with the default `batch.size` of 16 KiB. */
export const PRODUCE_SHAPE: WorkloadShape = {
  name: 'produce 1KiB p12',
  kind: 'produce',
  recordBytes: 1024,
  recordsPerBatch: 15,
  codec: CODEC_NONE,
  partitions: 12,
  connections: 4,
  inFlight: 4,
  acks: 1,
  consumerGroups: 0,
}

export const REPLICATED_SHAPE: WorkloadShape = {
  ...PRODUCE_SHAPE,
  name: '3 nodes acks=all',
  acks: -1,
}

const vary = (name: string, changes: Partial<WorkloadShape>): WorkloadShape => ({
  ...PRODUCE_SHAPE,
  name,
  ...changes,
})
const SMALL_RECORDS = { recordBytes: 100, recordsPerBatch: 150 }

/** In a name, `p12` means 12 partitions and `c1` one connection. With 100 partitions, batches have 1 KiB. */
export const SHAPES: readonly WorkloadShape[] = [
  PRODUCE_SHAPE,
  vary('produce 1KiB p1', { partitions: 1 }),
  vary('produce 100B p12', SMALL_RECORDS),
  vary('produce 1KiB zstd p12', { codec: CODEC_ZSTD, recordsPerBatch: 48 }),
  vary('produce 1KiB lz4 p12', { codec: CODEC_LZ4, recordsPerBatch: 48 }),
  vary('consume 1KiB p12', { kind: 'consume' }),
  vary('produce 1KiB c1 p12', { connections: 1 }),
  vary('produce 100B c1 p12', { ...SMALL_RECORDS, connections: 1 }),
  vary('produce 1KiB p100', { partitions: 100, recordsPerBatch: 1, connections: 8 }),
  vary('one record per request', {
    recordsPerBatch: 1,
    connections: 8,
    inFlight: IN_FLIGHT_MAX,
    isOneBatchPerRequest: true,
  }),
  vary('end-to-end 200B p100', {
    kind: 'end-to-end',
    recordBytes: 200,
    partitions: 100,
    recordsPerBatch: 5,
    connections: 50,
  }),
]

/** The load of a real cluster, in batches of 1 KiB. */
export const REAL_SHAPE: WorkloadShape = vary('real load', {
  kind: 'clients',
  recordBytes: 184,
  partitions: 100,
  recordsPerBatch: 5,
  connections: 8,
  inFlight: IN_FLIGHT_MAX,
  consumerGroups: 2,
})

/** The same records, compressed. Its clients log in over TLS, and ACLs authorize them. */
export const PRODUCTION_SHAPE: WorkloadShape = {
  ...REAL_SHAPE,
  name: 'production load',
  codec: CODEC_LZ4,
}

/** Ignores a final ` TLS`, which names the listener. */
export function findShape(name: string): WorkloadShape {
  const shape = [...SHAPES, REAL_SHAPE, PRODUCTION_SHAPE].find(
    (one) => one.name === name.replace(/ TLS$/, ''),
  )
  if (shape === undefined) throw new Error(`unknown workload shape: ${name}`)
  return shape
}
