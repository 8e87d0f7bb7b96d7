/**
 * What a seed knows about one record.
 *
 * A record is *submitted* once the application may commit it: it has called `processed`, or a broker has handled its
 * Produce request, or the EndTxn that commits it. A record has a *result* once it was seen in the committed output, in
 * `stored` or in `processed`. Commits are checked against the first, which is generous and immediate, and the guarantee against the
 * second, which is certain and later.
 */
export interface RecordResult {
  /** The partition of the output; −1 for a stored row or a call of `processed`. */
  readonly partition: number
  readonly offset: number
}

export interface TrackedRecord {
  readonly id: string
  readonly index: number
  readonly key: string
  /** The record's position in the input; −1 if the application has no input. */
  readonly partition: number
  readonly offset: number
  readonly results: RecordResult[]
  readonly isFiltered: boolean
  isDeadLettered: boolean
  isSubmitted: boolean
  /** The application will not handle the record again: its commit was accepted, or its `send` has resolved. */
  isFinished: boolean
  /** The application's `send` rejected, so the record may be present or absent. */
  hasFailed: boolean
}

/** Whether the record has a result, is in a dead-letter topic, or needs neither. */
export function isHandled({ results, isDeadLettered, isFiltered }: TrackedRecord): boolean {
  return results.length > 0 || isDeadLettered || isFiltered
}
