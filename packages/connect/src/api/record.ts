import type { Schema, Value } from './schema.ts'

export interface Header {
  readonly key: string
  readonly value: Value
  readonly schema?: Schema | undefined
}

/** A record between a connector and a converter. A key or value without a schema is any JSON-like value. */
export interface ConnectRecord {
  readonly topic: string
  /** The record's Kafka partition. If a source omits it, the partition is chosen by key. */
  readonly partition?: number | undefined
  readonly key?: Value | undefined
  readonly keySchema?: Schema | undefined
  /** The record's value. Null makes the record a tombstone. */
  readonly value: Value
  readonly valueSchema?: Schema | undefined
  /** The record's timestamp, in milliseconds since 1970. */
  readonly timestamp?: number | undefined
  readonly headers?: readonly Header[] | undefined
}

export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

export interface RecordPosition extends TopicPartition {
  readonly offset: number
}

/** A record for a sink. A transform that copies a record with `{ ...record }` keeps its origin. */
export interface SinkRecord extends ConnectRecord {
  /** Where the record is in Kafka, whatever transforms did to its topic. */
  readonly origin: RecordPosition
}

/** A source partition or source offset: a flat JSON object, with bigints for integers that a number cannot hold. */
export type OffsetFields = Readonly<Record<string, string | number | bigint | boolean | null>>

/** How far a source has read one of its partitions, such as a file or a database. */
export interface SourceOffset {
  readonly partition: OffsetFields
  /** The position in the source partition. Null deletes the stored offset. */
  readonly offset: OffsetFields | null
}
