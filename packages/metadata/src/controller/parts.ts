import type { ControllerOperation, Decision, PartialDecision } from './controller.ts'

/**
 * Maximum number of partitions that the controller processes per event loop turn. That takes a few milliseconds
 * before the JIT has warmed up.
 */
export const TURN_PARTITIONS_MAX = 500

/** Transforms the response of a controller operation, even if the response comes in a later event loop turn. */
export function mapDecision<From, To>(
  decision: Decision<From> | PartialDecision<From>,
  responseOf: (response: From) => To,
): Decision<To> | PartialDecision<To> {
  const { rest } = decision
  return rest === undefined
    ? { ...decision, response: responseOf(decision.response) }
    : { ...decision, rest: mapOperation(rest, responseOf) }
}

/** Wraps a controller operation so that its response is transformed by the given function. */
export function mapOperation<From, To>(
  operation: ControllerOperation<From>,
  responseOf: (response: From) => To,
): ControllerOperation<To> {
  return {
    name: operation.name,
    decide: (image, context) => mapDecision(operation.decide(image, context), responseOf),
  }
}
