import { adminInputs } from './admin-inputs.ts'
import { consumerGroupInputs } from './consumer-group-inputs.ts'
import { apiVersionsInputs, bodyInputs, frameInputs, headerInputs } from './frame-inputs.ts'
import { groupInputs } from './group-inputs.ts'
import type { Input } from './input.ts'
import { lifecycleInputs } from './lifecycle-inputs.ts'
import { nameInputs } from './name-inputs.ts'
import { produceInputs } from './produce-inputs.ts'
import { rawConsumerConfigs } from './raw-consumer.ts'
import { rawShareConsumerConfigs } from './raw-share-consumer.ts'
import { rawStreamsMemberConfigs } from './raw-streams-member.ts'
import { readInputs } from './read-inputs.ts'
import { shareGroupInputs } from './share-group-inputs.ts'
import { streamsGroupInputs } from './streams-group-inputs.ts'
import { transactionInputs } from './transaction-inputs.ts'
import { voterInputs } from './voter-inputs.ts'

export type { Input } from './input.ts'
export { TargetBroker } from './target-broker.ts'

/** Broker configs that the invalid-request test cases require. */
export const inputConfigs: readonly string[] = [
  ...rawConsumerConfigs,
  ...rawShareConsumerConfigs,
  ...rawStreamsMemberConfigs,
  'group.consumer.max.size=2',
  'group.share.max.size=2',
  'group.streams.max.size=2',
  'group.max.size=2',
  'transaction.state.log.num.partitions=2',
]

/** All test cases with invalid or unusual requests, grouped by subject. */
export const inputs: Readonly<Record<string, readonly Input[]>> = {
  'invalid frames': frameInputs,
  'invalid request headers': headerInputs,
  'malformed request bodies': bodyInputs,
  'unusual but parsable requests': apiVersionsInputs,
  'invalid Produce requests': produceInputs,
  'invalid Fetch and offset lookup requests': readInputs,
  'invalid coordinator requests': groupInputs,
  'invalid consumer group requests': consumerGroupInputs,
  'invalid share group requests': shareGroupInputs,
  'invalid streams group requests': streamsGroupInputs,
  'invalid transaction requests': transactionInputs,
  'unusual topic and header names': nameInputs,
  'invalid admin requests': adminInputs,
  'invalid broker lifecycle requests': lifecycleInputs,
  'invalid voter changes': voterInputs,
}
