import type { ProducerRecord, RawBatch, SentRange } from '@samsa/client'
import type { ClientOptionsByKind } from '@samsa/client/properties'
import type { Properties } from './config.ts'
import type { ConnectorContext, SourceBatch, SourceContext } from './plugins.ts'
import type { SourceOffset } from './record.ts'

/** What the worker gives to built-in connectors on top of the public context. It is not part of `samsa/connect`. */
export interface BuiltInContext {
  /** Options for clients of the worker's cluster, with the connector's overrides. */
  kafkaOptions(): Promise<ClientOptionsByKind>
  /** Options for clients of any cluster, from the Java clients' properties. Nothing of the worker's is inherited. */
  readClientOptions(
    properties: Partial<Readonly<Record<keyof ClientOptionsByKind, Properties>>>,
  ): Promise<ClientOptionsByKind>
  /**
   * Shows a task's own metrics on the worker's `/metrics`. `collect` is called every few seconds until the task ends
   * or this method is called again. Outside a task, it does nothing.
   */
  publishMetrics(collect: () => readonly PluginMetrics[]): void
  /** Replaces the `warnings` in the connector's status. Outside `plan`, it does nothing. */
  reportWarnings(warnings: readonly string[]): void
}

/** A table with one row for each set of label values, and one column for each metric. */
export interface PluginMetrics {
  readonly labels: readonly string[]
  /** The same for all tasks of a plug-in. Other tables must use other names. */
  readonly families: readonly {
    readonly name: string
    readonly type: 'counter' | 'gauge'
    readonly help: string
  }[]
  readonly rows: readonly {
    readonly labels: readonly string[]
    /** In the order of `families`. Undefined omits the sample. */
    readonly values: readonly (number | undefined)[]
  }[]
}

/** Returns the worker's additions to the context of `check`, `plan`, `read` or `start`. */
export function builtInContextOf(context: ConnectorContext<unknown>): BuiltInContext {
  const { builtIn } = context as { readonly builtIn?: BuiltInContext }
  if (builtIn !== undefined) return builtIn
  throw new Error('This connector needs Kafka, so it can run only in a worker.')
}

/** What the worker gives to the `read` of a built-in source that follows each of its records into Kafka. */
export interface TrackingContext {
  /** The key of the first transform or converter that may change records. If there is none, batches may be `raw`. */
  readonly changedBy: string | undefined
  readonly isExactlyOnce: boolean
  /** Whether `errors.tolerance` is `all`. */
  readonly isTolerant: boolean
  /** Shows in the task's status why it is waiting. Call it every second, because the cause expires. */
  reportStall(cause: string): void
  /**
   * Sets the function from which the worker takes the source's offsets: before each commit with exactly-once, and
   * otherwise once a second and when `read` ends.
   */
  setCheckpointer(take: () => TrackedCheckpoint): void
}

/** What a source has learned from `onSent` since its last checkpoint. */
export interface TrackedCheckpoint {
  /** Written as they are: in the same transaction as the offsets, or else acknowledged before those are stored. */
  readonly records: readonly ProducerRecord[]
  readonly offsets: readonly SourceOffset[]
  /** Called once the records are acknowledged, and committed if there is a transaction. */
  onWritten(): void
}

/** A batch whose source learns of failures too, so that it can store the offsets of the part that was written. */
export interface TrackedBatch extends SourceBatch {
  /** Encoded batches in place of `records`. */
  readonly raw: readonly RawBatch[]
  /** The size of the buffers that stay in memory until `onSent`, which may be far larger than `raw`. */
  readonly heldBytes: number
  /**
   * Called in the order of the batches, before any commit. Records that were filtered out or skipped before they
   * reached the producer are in no range. An error that is not tolerated fails the task; this method may throw a
   * better one.
   */
  readonly onSent: (
    ranges: readonly SentRange[],
    isTolerated: (range: SentRange) => boolean,
  ) => void
}

export function trackingContextOf(context: SourceContext<unknown>): TrackingContext {
  const { tracking } = context as { readonly tracking?: TrackingContext }
  if (tracking !== undefined) return tracking
  throw new Error('This connector needs Kafka, so it can run only in a worker.')
}
