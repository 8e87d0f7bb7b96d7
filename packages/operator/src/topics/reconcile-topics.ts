import { topicKind } from '../resources/kinds.ts'
import type { OperatorContext } from '../runtime/context.ts'
import { type Claim, claimedName, claimsOn, isDeleted } from './claims.ts'
import type { KafkaTopics, Verdicts } from './kafka-topics.ts'
import { type AlterableConfigs, specProblem, warningsOf } from './plan-topic.ts'
import type { TopicResources } from './topic-resources.ts'
import { bystanderStatus, ownerStatus, type Verdict } from './topic-status.ts'
import { TopicWrites } from './topic-writes.ts'

/** What the passes of one Topic Operator work with. */
export interface TopicWork {
  readonly context: OperatorContext
  readonly namespace: string
  readonly usesFinalizers: boolean
  readonly alterableConfigs: AlterableConfigs
  readonly kafka: KafkaTopics
  readonly resources: TopicResources
  /** Without finalizers: topics whose owners the watch saw go. Nothing else remembers them. */
  readonly abandoned: Set<string>
}

export interface BatchResult {
  /** Topics to try again with back-off. */
  readonly open: ReadonlySet<string>
  /** Topics that are not as their owners say. */
  readonly failed: ReadonlySet<string>
}

/** One pass over some topics, and over all resources that claim them. */
export async function reconcileTopics(
  work: TopicWork,
  topics: readonly string[],
): Promise<BatchResult> {
  const { context, resources, usesFinalizers, alterableConfigs } = work
  const writes = new TopicWrites(context, (resource) => resources.written(resource))
  // Taken together with the claims: an owner that comes later must find its topic deleted, not lose it afterwards.
  const abandoned = topics.filter((topic) => work.abandoned.delete(topic))
  const claims = topics.flatMap((topic) =>
    claimsOn(topic, resources.claiming(topic), usesFinalizers),
  )
  const verdicts = new Map(await deleteAbandoned(work, abandoned))

  // Before Kafka is asked, so that no topic is made which could outlive its resource.
  await writes.forEach(claims, async ({ resource, role }) => {
    if (!usesFinalizers || role.is === 'leaver') await writes.setFinalizer(resource, false)
    else if (role.is === 'owner') await writes.setFinalizer(resource, true)
  })
  const due = claims.filter(({ topic }) => !writes.failedTopics.has(topic) && !verdicts.has(topic))
  const owners = due.filter(({ role }) => role.is === 'owner')
  const deleters = due.filter(({ role }) => role.is === 'deleter')
  for (const entry of await deleteOwned(work, deleters)) verdicts.set(...entry)
  for (const entry of await converge(work, owners)) verdicts.set(...entry)

  await writes.forEach(claims, (claim) => {
    const { topic, resource, role } = claim
    if (role.is !== 'owner' && role.is !== 'deleter')
      return writes.setStatus(resource, bystanderStatus(claim))
    const verdict = verdicts.get(topic)!
    if (isDeleted(resource) && isDone(verdict)) return writes.setFinalizer(resource, false)
    return writes.setStatus(
      resource,
      ownerStatus(claim, verdict, warningsOf(resource, alterableConfigs)),
    )
  })
  const topicsWhere = (holds: (verdict: Verdict) => boolean): Set<string> =>
    new Set([
      ...writes.failedTopics,
      ...verdicts.keys().filter((topic) => holds(verdicts.get(topic)!)),
    ])
  return {
    open: topicsWhere(({ isOpen }) => isOpen),
    failed: topicsWhere(({ problems }) => problems.length > 0),
  }
}

function isDone({ problems, isOpen }: Verdict): boolean {
  return problems.length === 0 && !isOpen
}

/** Returns those that are still to be deleted. A refusal ends the matter, since no resource is left to show it. */
async function deleteAbandoned(work: TopicWork, topics: readonly string[]): Promise<Verdicts> {
  const pending = new Map<string, Verdict>()
  for (const [topic, verdict] of await work.kafka.delete(topics)) {
    const [problem] = verdict.problems
    if (verdict.isOpen) {
      work.abandoned.add(topic)
      pending.set(topic, verdict)
    } else if (problem !== undefined) {
      work.context.logger.log('warn', 'cannot delete a topic', { topic, reason: problem.message })
    }
  }
  return pending
}

/** A deletion cannot be undone, so the API server has to confirm what the watch has told. */
async function deleteOwned(work: TopicWork, deleters: readonly Claim[]): Promise<Verdicts> {
  if (deleters.length === 0) return new Map()
  const { items } = await work.context.api.list(topicKind, { namespace: work.namespace })
  const live = Map.groupBy(
    items.filter((one) => work.resources.isSelected(one)),
    claimedName,
  )
  const confirmed = deleters.filter(({ topic, resource: { metadata } }) =>
    claimsOn(topic, live.get(topic) ?? [], true).some(
      ({ resource, role }) => role.is === 'deleter' && resource.metadata.uid === metadata.uid,
    ),
  )
  const verdicts = await work.kafka.delete(confirmed.map(({ topic }) => topic))
  return new Map(
    deleters.map(({ topic }) => [topic, verdicts.get(topic) ?? { problems: [], isOpen: true }]),
  )
}

async function converge(work: TopicWork, owners: readonly Claim[]): Promise<Verdicts> {
  const refused = new Map<string, Verdict>()
  for (const { topic, resource } of owners) {
    const problem = specProblem(resource, work.alterableConfigs)
    if (problem !== undefined) refused.set(topic, { problems: [problem], isOpen: false })
  }
  const sound = owners.filter(({ topic }) => !refused.has(topic)).map(({ resource }) => resource)
  return new Map([...refused, ...(await work.kafka.converge(sound))])
}
