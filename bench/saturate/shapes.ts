import { CODEC_LZ4, CODEC_NONE, CODEC_ZSTD } from '@samsa/protocol'

/** A benchmark workload: the request that a load generator sends repeatedly. */
export interface WorkloadShape {
  readonly name: string
  /** An end-to-end workload produces and consumes at a fixed rate. The others saturate the broker. */
  readonly kind: 'produce' | 'consume' | 'end-to-end'
  readonly recordBytes: number
  readonly partitions: number
  readonly codec: number
  /** Records per batch. At saturation, a request has one batch per partition. */
  readonly recordsPerBatch: number
  readonly connections: number
}

/**
 * Workloads modeled on a Java producer with the default `batch.size` of 16 KiB: each request has one full batch per
 * partition. The workloads with 100 partitions have batches of 1 KiB instead. In a name, `p12` means 12 partitions
 * and `c1` one connection.
 */
export const SHAPES: readonly WorkloadShape[] = [
  shape('produce 1KiB p12', 'produce', 1024, 12, CODEC_NONE, 15),
  shape('produce 1KiB p1', 'produce', 1024, 1, CODEC_NONE, 15),
  shape('produce 100B p12', 'produce', 100, 12, CODEC_NONE, 150),
  shape('produce 1KiB zstd p12', 'produce', 1024, 12, CODEC_ZSTD, 48),
  shape('produce 1KiB lz4 p12', 'produce', 1024, 12, CODEC_LZ4, 48),
  shape('consume 1KiB p12', 'consume', 1024, 12, CODEC_NONE, 15),
  { ...shape('produce 1KiB c1 p12', 'produce', 1024, 12, CODEC_NONE, 15), connections: 1 },
  { ...shape('produce 100B c1 p12', 'produce', 100, 12, CODEC_NONE, 150), connections: 1 },
  { ...shape('produce 1KiB p100', 'produce', 1024, 100, CODEC_NONE, 1), connections: 8 },
  { ...shape('end-to-end 200B p100', 'end-to-end', 200, 100, CODEC_NONE, 5), connections: 50 },
]

/** A workload of clients with their default settings: idempotent producers with `acks=all`, and keyed records. */
export interface ClientShape extends WorkloadShape {
  /** The number of groups that read every record at the log end. */
  readonly consumerGroups: number
}

/** The load of a real cluster, in batches of 1 KiB. Each of the eight producers has a connection to every leader. */
export const REAL_SHAPE: ClientShape = {
  ...shape('real load', 'produce', 184, 100, CODEC_NONE, 5),
  connections: 8,
  consumerGroups: 2,
}

/** The same records, compressed. Its clients log in over TLS, and ACLs authorize them. */
export const PRODUCTION_SHAPE: ClientShape = {
  ...REAL_SHAPE,
  name: 'production load',
  codec: CODEC_LZ4,
}

function shape(
  name: string,
  kind: WorkloadShape['kind'],
  recordBytes: number,
  partitions: number,
  codec: number,
  recordsPerBatch: number,
): WorkloadShape {
  return { name, kind, recordBytes, partitions, codec, recordsPerBatch, connections: 4 }
}
