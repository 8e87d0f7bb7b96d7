import type { Condition, Fields } from '../../src/kube/objects.ts'
import { kafkaKind } from '../../src/resources/kinds.ts'
import { cluster, type Story } from '../cluster/fixture.ts'

const ROUNDS_MAX = 60

/** The pods that are deleted while `act` runs, in their order. */
export async function restartsOf(story: Story, act: () => Promise<void>): Promise<string[]> {
  const writes = await story.writesOf(act)
  return writes.flatMap((write) => /^delete Pod kafka\/(.*)/.exec(write)?.[1] ?? [])
}

/** A merge patch of `spec.kafka`; resolves to the pods that it has restarted. */
export function changeSpec(story: Story, kafka: Fields): Promise<string[]> {
  return restartsOf(story, () => story.change(kafkaKind, cluster.name, { spec: { kafka } }))
}

export function warningOf(story: Story, reason: string): Condition['message'] {
  return story.status()?.conditions?.find((condition) => condition.reason === reason)?.message
}

/** Lets time pass until `holds`, for what no write to the API server announces. */
export async function until(story: Story, holds: () => boolean): Promise<void> {
  for (let rounds = 0; !holds(); rounds++) {
    if (rounds === ROUNDS_MAX) throw new Error(`it never ends: ${JSON.stringify(story.status())}`)
    await story.pass(1000)
  }
}
