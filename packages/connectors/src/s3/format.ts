import type { Schema, Value } from '@samsa/connect/api'

/** A file format of the S3 sink. The same records under the same object key always give the same bytes. */
export interface Format {
  readonly extension: string
  /** The text that is written after each record in an S3 object, such as a newline. */
  readonly separator: string
  /** The size at which encoded records are passed to `Container.wrapBlock`. */
  readonly blockBytes: number
  /** Serializes a record's value, or throws `DataError` if the format cannot hold it. The next call may reuse the bytes. */
  encode(value: Value, schema: Schema | undefined): string | Uint8Array
  createContainer(key: string, schema: Schema | undefined): Container
}

/** The framing around the encoded records of one S3 object, such as gzip or an Avro container file. */
export interface Container {
  readonly header: Uint8Array
  /** The memory that the container keeps for its trailer. */
  readonly memoryBytes?: number
  /** Frames and compresses a block of encoded records. The result must not share memory with `records`. */
  wrapBlock(records: Buffer, count: number): Uint8Array
  trailer(): Uint8Array
}
