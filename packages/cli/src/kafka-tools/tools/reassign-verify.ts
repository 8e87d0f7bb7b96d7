import { comparePartitions, partitionNameOf } from '@samsa/base'
import {
  type Admin,
  type Outcome,
  type PartitionAssignment,
  type ReplicaMove,
  type TopicDescription,
  valueOf,
} from '@samsa/client'
import { failedWith } from '@samsa/client/checks'
import { JavaException } from '../java-exception.ts'
import type { ToolContext } from '../tool.ts'
import {
  findDirectories,
  readPlan,
  type ReplicaDirectories,
  replicaNameOf,
  topicsOf,
} from './reassign-plan.ts'
import { clearThrottles } from './reassign-throttles.ts'

export async function prepareVerify(
  context: ToolContext,
): Promise<(admin: Admin) => Promise<void>> {
  const { args, print } = context
  const plan = await readPlan(args)
  const targets = [...new Map(plan.assignments.map((it) => [partitionNameOf(it), it])).values()]
  return async (admin) => {
    const active = new Set((await admin.listPartitionReassignments()).map(partitionNameOf))
    const topics = await admin.describeTopicPartitions(topicsOf(targets))
    const statuses = targets
      .toSorted(comparePartitions)
      .map((target) =>
        active.has(partitionNameOf(target))
          ? `Reassignment of partition ${partitionNameOf(target)} is still in progress.`
          : describeEnded(target, topics.get(target.topic)!),
      )
    print(['Status of partition reassignment:', ...statuses].join('\n'))
    const found = await findDirectories(admin, plan.moves)
    const directories = plan.moves.map((move) => found.get(replicaNameOf(move)) ?? {})
    print(plan.moves.map((move, index) => describeMove(move, directories[index]!)).join('\n'))
    const isMoving = directories.some((it) => it.current === undefined || it.future !== undefined)
    // Reassignments of other partitions count too, because they share the brokers' throttles.
    if (active.size > 0 || isMoving || args.has('preserve-throttles')) return
    await clearThrottles(context, admin, plan)
  }
}

function describeEnded(target: PartitionAssignment, topic: Outcome<TopicDescription>): string {
  const name = partitionNameOf(target)
  const isUnknown = failedWith('UNKNOWN_TOPIC_OR_PARTITION', topic)
  const partitions = isUnknown ? [] : valueOf(topic).partitions
  // Apache Kafka's tool fails for these numbers, and so keeps the throttles. It accepts higher ones.
  if (!isUnknown && (target.partition < 0 || target.partition === partitions.length)) {
    throw new JavaException(
      'java.lang.IndexOutOfBoundsException',
      `Index ${target.partition} out of bounds for length ${partitions.length}`,
    )
  }
  const actual = partitions[target.partition]?.replicas.join(',') ?? ''
  const expected = target.replicas.join(',')
  return actual === expected
    ? `Reassignment of partition ${name} is completed.`
    : `There is no active reassignment of partition ${name}, but replica set is ${actual} rather than ${expected}.`
}

function describeMove(move: ReplicaMove, { current, future }: ReplicaDirectories): string {
  const { brokerId, path } = move
  const partition = `Partition ${partitionNameOf(move)}`
  const reassignment = `Reassignment of replica ${replicaNameOf(move)}`
  if (current === undefined) {
    return `${partition} is not found in any live log dir on broker ${brokerId}. There is likely an offline log directory on the broker.`
  }
  if (future === path) return `${reassignment} is still in progress.`
  if (future !== undefined) {
    return `${partition} on broker ${brokerId} is being moved to log dir ${future} instead of ${path}.`
  }
  if (current === path) return `${reassignment} completed successfully.`
  return `${partition} on broker ${brokerId} is not being moved from log dir ${current} to ${path}.`
}
