import { adminInputs } from './admin-inputs.ts'
import { apiVersionsInputs, bodyInputs, frameInputs, headerInputs } from './frame-inputs.ts'
import { groupInputs } from './group-inputs.ts'
import type { Input } from './input.ts'
import { lifecycleInputs } from './lifecycle-inputs.ts'
import { nameInputs } from './name-inputs.ts'
import { produceInputs } from './produce-inputs.ts'
import { readInputs } from './read-inputs.ts'
import { voterInputs } from './voter-inputs.ts'

export type { Input } from './input.ts'
export { Peer } from './peer.ts'

/** What the inputs want of a broker's configuration. */
export const inputConfigs: readonly string[] = [
  'group.initial.rebalance.delay.ms=0',
  'group.max.size=2',
]

/** By what they are about. */
export const inputs: Readonly<Record<string, readonly Input[]>> = {
  'frames that cannot be': frameInputs,
  'headers that cannot be': headerInputs,
  'bodies that cannot be read': bodyInputs,
  'what surrounds a request': apiVersionsInputs,
  'batches that cannot be stored': produceInputs,
  'reads that cannot be': readInputs,
  'groups that cannot be': groupInputs,
  'names that look harmless': nameInputs,
  'changes that cannot be': adminInputs,
  'brokers that cannot be': lifecycleInputs,
  'voters that cannot be': voterInputs,
}
