import type { Quotas } from './shared.ts'

/** Maps each field of `Quotas` to its Kafka quota key. */
export const quotaKeys: readonly (readonly [field: keyof Quotas, key: string])[] = [
  ['producerByteRate', 'producer_byte_rate'],
  ['consumerByteRate', 'consumer_byte_rate'],
  ['requestPercentage', 'request_percentage'],
  ['controllerMutationRate', 'controller_mutation_rate'],
]
