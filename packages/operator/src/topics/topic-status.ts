/** What a KafkaTopic's status says. No I/O. */
import type { KafkaTopic } from '../resources/topic.ts'
import { paused, ready, type Warning, warningCondition } from '../runtime/conditions.ts'
import type { Condition } from '../kube/objects.ts'
import { type Claim, CONFLICT } from './claims.ts'
import type { Problem } from './plan-topic.ts'

export type TopicStatus = NonNullable<KafkaTopic['status']>

/** What came of a pass over one topic. */
export interface Verdict {
  /** Where the topic is known to be there. */
  readonly topicId?: string
  readonly problems: readonly Problem[]
  /** Asking again soon may help. Without problems: it is too early to say anything. */
  readonly isOpen: boolean
}

function unready(reason: string, message: string): Condition {
  return { type: 'Ready', status: 'False', reason, message }
}

/** Of a resource that asks nothing of Kafka. Only one that has the topic says its name, which binds it. */
export function bystanderStatus({ topic, resource, role }: Claim): TopicStatus | undefined {
  const observedGeneration = resource.metadata.generation
  if (role.is === 'paused') {
    const { topicName, topicId } = resource.status ?? {}
    return { observedGeneration, topicName, topicId, conditions: [paused] }
  }
  if (role.is === 'unmanaged') {
    return { observedGeneration, conditions: [{ type: 'Unmanaged', status: 'True' }] }
  }
  if (role.is !== 'rival') return undefined
  const { namespace, name } = role.owner.metadata
  const message = `Managed by KafkaTopic ${namespace}/${name}, which names the topic ${topic} too and came first. Delete one of the two resources, or change spec.topicName of this one.`
  return { observedGeneration, conditions: [unready(CONFLICT, message)] }
}

export function ownerStatus(
  { topic, resource }: Claim,
  { topicId, problems, isOpen }: Verdict,
  warnings: readonly Warning[],
): TopicStatus | undefined {
  const [first] = problems
  if (first === undefined && isOpen) return undefined
  const message = [...new Set(problems.map((problem) => problem.message))].join(' ')
  return {
    observedGeneration: resource.metadata.generation,
    topicName: topicId === undefined ? resource.status?.topicName : topic,
    topicId: topicId ?? resource.status?.topicId,
    conditions: [
      first === undefined ? ready : unready(first.reason, message),
      ...warnings.map(warningCondition),
    ],
  }
}
