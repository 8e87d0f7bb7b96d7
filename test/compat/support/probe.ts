import type { PlainClient } from '../../support/plain-client.ts'

/** Sends a series of requests, usually in every version of an API, and returns the responses. */
export type Probe = (client: PlainClient, directory: string) => Promise<readonly unknown[]>
