/** Builds the status of a KafkaUser. No I/O. */
import { ClientError, RejectedError } from '@samsa/client'
import { hasStatus, httpStatus } from '../kube/kube-error.ts'
import type { Condition } from '../kube/objects.ts'
import type { KafkaUser } from '../resources/user.ts'
import { isPaused, notReady, paused, ready } from '../runtime/conditions.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { KAFKA_UNREACHABLE } from '../topics/kafka-failures.ts'
import { usernameOf } from './access.ts'

/**
 * Returns the KafkaUser's new status; undefined if reconciliation failed for a reason unrelated to the user: a
 * write conflict, or the operator stopping.
 */
export function statusOf(
  user: KafkaUser,
  secret: string | undefined,
  failure: Error | undefined,
): KafkaUser['status'] {
  if (isPaused(user)) return { ...user.status, conditions: [paused] }
  if (hasStatus(failure, httpStatus.conflict)) return undefined
  if (failure instanceof ClientError && failure.code === 'CLIENT_CLOSED') return undefined
  return {
    observedGeneration: user.metadata.generation,
    username: usernameOf(user),
    secret,
    conditions: [failure === undefined ? ready : conditionOf(failure)],
  }
}

function conditionOf(failure: Error): Condition {
  if (failure instanceof InvalidResourceError) return notReady(failure.reason, failure.message)
  if (failure instanceof RejectedError) return notReady('KafkaError', failure.message)
  if (failure instanceof ClientError) return notReady('KafkaError', KAFKA_UNREACHABLE)
  return notReady(failure.name, failure.message)
}
