import type { Completion } from '@samsa/base'
import type { FetchRequest, FetchResponse } from '@samsa/protocol'
import type { Requester } from '../requester.ts'

/** A Fetch response, either immediate or pending. */
export type FetchOutcome = FetchResponse | Completion<FetchResponse>

/** Handles a node's fetches and their incremental fetch sessions (KIP-227). */
export interface FetchSessions {
  /** Number of fetch sessions. */
  readonly size: number
  /** Total number of partitions in all fetch sessions. */
  readonly partitionCount: number
  /** Responds to a Fetch request, immediately or once there is enough data. */
  fetch(request: FetchRequest, requester: Requester): FetchOutcome
}
