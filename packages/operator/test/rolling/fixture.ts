import type { Condition, Fields } from '../../src/kube/objects.ts'
import { kafkaKind } from '../../src/resources/kinds.ts'
import { cluster, type Story } from '../cluster/fixture.ts'

const ROUNDS_MAX = 60

/** Runs an action and returns the names of the pods that it caused to be deleted, in order. */
export async function restartsOf(story: Story, act: () => Promise<void>): Promise<string[]> {
  const writes = await story.writesOf(act)
  return writes.flatMap((write) => /^delete Pod kafka\/(.*)/.exec(write)?.[1] ?? [])
}

/** Applies a merge patch to `spec.kafka`, and returns the pods that were restarted. */
export function changeSpec(story: Story, kafka: Fields): Promise<string[]> {
  return restartsOf(story, () => story.change(kafkaKind, cluster.name, { spec: { kafka } }))
}

export function warningOf(story: Story, reason: string): Condition['message'] {
  return story.status()?.conditions?.find((condition) => condition.reason === reason)?.message
}

/**
 * Advances the test clock until the predicate is true. Use this to wait for changes that cause no write to the API
 * server.
 */
export async function until(story: Story, holds: () => boolean): Promise<void> {
  for (let rounds = 0; !holds(); rounds++) {
    if (rounds === ROUNDS_MAX)
      throw new Error(`the condition was never met: ${JSON.stringify(story.status())}`)
    await story.pass(1000)
  }
}
