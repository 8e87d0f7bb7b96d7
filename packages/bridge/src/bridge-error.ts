export type BridgeErrorKind =
  /** The request is well-formed, but has a value that cannot be used. */
  | 'invalid'
  | 'notFound'
  /** The request conflicts with the current state of the consumer instance or the cluster. */
  | 'conflict'
  /** Records cannot be returned in the requested format. */
  | 'notAcceptable'
  /** A batch in the log cannot be read. */
  | 'corrupt'
  /** The request would exceed a limit on consumer instances, streams or queued requests. */
  | 'tooMany'
  /** The bridge is overloaded or stopping, or the feature is disabled. */
  | 'unavailable'

/** A request that the bridge rejects. The message is for the client. */
export class BridgeError extends Error {
  override readonly name = 'BridgeError'
  readonly kind: BridgeErrorKind
  /** The offending field of the request, such as `records[2].value`. */
  readonly field: string | undefined

  constructor(kind: BridgeErrorKind, message: string, field?: string) {
    super(message)
    this.kind = kind
    this.field = field
  }
}
