import { escapeUnprintable } from '@samsa/base'
import type { ClientError, Outcome, RefusedError } from '@samsa/client'
import { CommandError } from '../command-error.ts'

const NO_RIGHT = 'This user needs an ACL for it; --command-config says who the user is.'

/** What can be done about errors of brokers, where their name and sentence do not say so. */
const remedies: Readonly<Record<string, string>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 'samsa topic list shows what there is.',
  TOPIC_AUTHORIZATION_FAILED: NO_RIGHT,
  GROUP_AUTHORIZATION_FAILED: NO_RIGHT,
  CLUSTER_AUTHORIZATION_FAILED: NO_RIGHT,
  TOPIC_ALREADY_EXISTS: '--if-not-exists leaves it as it is.',
  INVALID_CONFIG: 'samsa config explain KEY says what a key takes.',
  INVALID_REPLICATION_FACTOR: 'samsa cluster info shows the brokers that there are.',
  INVALID_REPLICA_ASSIGNMENT: 'samsa cluster info shows the brokers that there are.',
  BROKER_NOT_AVAILABLE: 'samsa cluster info shows the brokers that there are.',
  PREFERRED_LEADER_NOT_AVAILABLE: 'Its first replica must be online and in the ISR.',
  ELIGIBLE_LEADERS_NOT_AVAILABLE:
    'No replica is online: start a broker that has one, or see its log for a missing log directory.',
  GROUP_ID_NOT_FOUND: 'samsa group list shows what there is.',
  NON_EMPTY_GROUP: 'Stop its members first; samsa group describe GROUP shows them.',
  GROUP_SUBSCRIBED_TO_TOPIC: 'Stop its members first; samsa group describe GROUP shows them.',
}

/** In place of what brokers say, which is about themselves. */
const reasons: Readonly<Record<string, string>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 'there is no such topic or partition',
}

/** `what` could not be done: why, Kafka's name of the error, and what to do. */
export function failureText(what: string, error: ClientError): string {
  if (!isRefused(error)) return `${what}: ${error.message}`
  const { errorName } = error
  const reason = reasons[errorName] ?? error.reason
  const remedy = remedies[errorName]
  return `${what}: ${reason} (${errorName}).${remedy === undefined ? '' : ` ${remedy}`}`
}

/** An error that ends a whole command, with what to do where it is a broker's. */
export function withRemedy(error: unknown): unknown {
  const remedy = isClientError(error) && isRefused(error) ? remedies[error.errorName] : undefined
  if (remedy === undefined) return error
  return new CommandError(`${(error as Error).message} ${remedy}`, { cause: error })
}

function isClientError(error: unknown): error is ClientError {
  return error instanceof Error && error.name === 'ClientError'
}

/** By its fields, since the client is loaded no sooner than it is needed. */
function isRefused(error: ClientError): error is RefusedError {
  return 'reason' in error
}

export function isRefusedWith(errorName: string, outcome: Outcome<unknown>): boolean {
  return !outcome.ok && isRefused(outcome.failure) && outcome.failure.errorName === errorName
}

/** What went wrong with some of the items, told together once the others are done. */
export class Failures {
  readonly #lines: string[]

  constructor() {
    this.#lines = []
  }

  get count(): number {
    return this.#lines.length
  }

  add(line: string): void {
    this.#lines.push(escapeUnprintable(line))
  }

  /** The value, or undefined for an item that failed, which is told at the end. */
  take<Value>(what: string, outcome: Outcome<Value>): { readonly value: Value } | undefined {
    if (outcome.ok) return outcome
    this.add(failureText(what, outcome.failure))
    return undefined
  }

  /** Throws `CommandError` with a line for each. */
  throwAny(): void {
    if (this.#lines.length > 0) throw new CommandError(this.#lines.join('\n'))
  }
}
