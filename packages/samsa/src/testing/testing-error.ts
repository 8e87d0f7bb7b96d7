import { BrokerError } from '@samsa/base'

/**
 * | code | meaning |
 * | --- | --- |
 * | `TESTING_INVALID_REQUEST` | a request to `samsa test-cluster` is invalid |
 * | `TESTING_NO_TOPIC` | the topic or partition does not exist |
 * | `TESTING_TIMED_OUT` | a wait or call timed out |
 * | `TESTING_STOPPED` | no node is running |
 */
export type TestingFailure =
  | 'TESTING_INVALID_REQUEST'
  | 'TESTING_NO_TOPIC'
  | 'TESTING_TIMED_OUT'
  | 'TESTING_STOPPED'

/** A failed call of `samsa/testing`. */
export class TestingError extends BrokerError {
  override readonly name = 'TestingError'
  readonly code: TestingFailure

  constructor(code: TestingFailure, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}
