import { CODEC_LZ4, CODEC_NONE, CODEC_ZSTD } from '@samsa/protocol'

/** A benchmark workload: the request that a load generator sends repeatedly. */
export interface WorkloadShape {
  readonly name: string
  readonly kind: 'produce' | 'consume'
  readonly recordBytes: number
  readonly partitions: number
  readonly codec: number
  /** Records per batch. A request has one batch per partition. */
  readonly recordsPerBatch: number
}

/**
 * Workloads modeled on a Java producer with the default `batch.size` of 16 KiB: each request has one full batch per
 * partition.
 */
export const SHAPES: readonly WorkloadShape[] = [
  shape('produce 1KiB p12', 'produce', 1024, 12, CODEC_NONE, 15),
  shape('produce 1KiB p1', 'produce', 1024, 1, CODEC_NONE, 15),
  shape('produce 100B p12', 'produce', 100, 12, CODEC_NONE, 150),
  shape('produce 1KiB zstd p12', 'produce', 1024, 12, CODEC_ZSTD, 48),
  shape('produce 1KiB lz4 p12', 'produce', 1024, 12, CODEC_LZ4, 48),
  shape('consume 1KiB p12', 'consume', 1024, 12, CODEC_NONE, 15),
]

function shape(
  name: string,
  kind: WorkloadShape['kind'],
  recordBytes: number,
  partitions: number,
  codec: number,
  recordsPerBatch: number,
): WorkloadShape {
  return { name, kind, recordBytes, partitions, codec, recordsPerBatch }
}
