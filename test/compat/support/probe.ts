import type { PlainClient } from '../../support/plain-client.ts'

/**
 * A compatibility check: sends a series of requests, usually in every version of an API, and returns the responses
 * for comparison.
 */
export type Probe = (client: PlainClient, directory: string) => Promise<readonly unknown[]>
