import { type Admin, type ClientError, isRetriable, type Outcome } from '@samsa/client'
import type { PluginLogger, Properties } from '@samsa/connect/api'
import { ErrorCode } from '@samsa/protocol'
import type { Flow } from '../flow/flow.ts'
import type { SourceConfig, SourceRules } from './rules.ts'

/** A controller accepts 10,000 metadata records in a request, and a partition, a config or an ACL is one. */
const REQUEST_RECORDS_MAX = 2000

/** What the source connector's duties share. */
export interface Sides {
  readonly flow: Flow
  readonly config: SourceConfig
  readonly properties: Properties
  readonly rules: SourceRules
  readonly source: Admin
  readonly target: Admin
  readonly logger: PluginLogger
}

/** Divides items into requests that a controller accepts. */
export function splitRequests<Item>(
  items: readonly Item[],
  recordsOf: (item: Item) => number,
): Item[][] {
  const requests: Item[][] = []
  let recordsCount = Infinity
  for (const item of items) {
    recordsCount += recordsOf(item)
    if (recordsCount > REQUEST_RECORDS_MAX) {
      requests.push([])
      recordsCount = recordsOf(item)
    }
    requests.at(-1)!.push(item)
  }
  return requests
}

/** Returns the failure that concerns only this item. Throws one that means an outage, so that the duty is retried. */
export function failureOf(outcome: Outcome<unknown>): ClientError | undefined {
  if (outcome.ok) return undefined
  const { failure } = outcome
  if (!isMissingTopic(failure) && isRetriable(failure)) throw failure
  return failure
}

export function isMissingTopic({ errorCode }: ClientError): boolean {
  return errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
}

export function isUnauthorized({ errorCode }: ClientError): boolean {
  return (
    errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED ||
    errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
  )
}
