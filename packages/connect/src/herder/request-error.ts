/** A request that the worker refuses, with the HTTP status of the response. */
export class RequestError extends Error {
  override readonly name: string = 'RequestError'
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

/** A REST request that another worker must handle: the leader, or the worker that runs the connector or task. */
export class WrongWorkerError extends RequestError {
  override readonly name: string = 'WrongWorkerError'
  /** The URL of the worker to forward the request to. Undefined while that worker is unknown. */
  readonly url: string | undefined

  constructor(url: string | undefined) {
    super(409, 'Cannot complete request because of a conflicting operation (e.g. worker rebalance)')
    this.url = url
  }
}
