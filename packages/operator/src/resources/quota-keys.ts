import type { Quotas } from './shared.ts'

/** Each field of `Quotas` beside Kafka's key for it. */
export const quotaKeys: readonly (readonly [field: keyof Quotas, key: string])[] = [
  ['producerByteRate', 'producer_byte_rate'],
  ['consumerByteRate', 'consumer_byte_rate'],
  ['requestPercentage', 'request_percentage'],
  ['controllerMutationRate', 'controller_mutation_rate'],
]
