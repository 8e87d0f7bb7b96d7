import { partitionNameOf, success, type TopicPartition } from '@samsa/base'
import { isRetriable, type LogDirectory, type Outcome } from '@samsa/client'
import { inChunks, within } from './calls.ts'
import {
  type BrokerDirectories,
  type Observation,
  partitionOf,
  type ReplicaLocation,
} from './observation.ts'
import type { ExecutionContext } from './options.ts'
import type { Task } from './task.ts'

/** Reads the cluster's state, and only as much of it as the given moves need. */
export class Observer {
  readonly #context: ExecutionContext
  /** By broker ID, the partitions last seen moving between log directories, including moves by other admin clients. */
  readonly #copying = new Map<number, readonly TopicPartition[]>()

  constructor(context: ExecutionContext) {
    this.#context = context
  }

  /**
   * Reads the online brokers, the reassignments in progress, and then their topics' metadata. In the opposite order, a
   * reassignment could finish between the requests, and the metadata's list of both old and new replicas would be
   * mistaken for the partition's final assignment.
   */
  async begin(): Promise<Observation> {
    const { admin } = this.#context
    const { brokers } = await admin.describeCluster()
    const listed = await admin.listPartitionReassignments()
    const observation: Observation = {
      online: new Set(brokers.map(({ nodeId }) => nodeId)),
      reassignments: new Map(listed.map((it) => [partitionNameOf(it), it])),
      topics: new Map(),
      minIsr: new Map(),
      directories: new Map(),
    }
    await this.readTopics(observation, listed)
    return observation
  }

  /** Reads the topic metadata, min ISR and log directories that are needed to decide how the given moves continue. */
  async extend(observation: Observation, tasks: readonly Task[]): Promise<void> {
    const moves = tasks.map(({ move }) => move)
    await this.readTopics(observation, moves)
    const risky = tasks.filter((task) => mayShrinkIsr(task, observation)).map(({ move }) => move)
    await this.readMinIsr(observation, risky)
    const wanted = new Map<number, TopicPartition[]>()
    for (const move of moves) for (const it of move.directories) append(wanted, it.brokerId, move)
    for (const [id, partitions] of this.#copying) {
      if (observation.directories.has(id)) continue
      for (const partition of partitions) append(wanted, id, partition)
    }
    await this.readDirectories(observation, wanted)
  }

  async readTopics({ topics }: Observation, partitions: readonly TopicPartition[]): Promise<void> {
    await inChunks(missingTopics(partitions, topics), async (names) => {
      for (const [name, it] of await this.#context.admin.describeTopics(names)) topics.set(name, it)
      return []
    })
  }

  async readMinIsr({ minIsr }: Observation, partitions: readonly TopicPartition[]): Promise<void> {
    const names = missingTopics(partitions, minIsr)
    const keys = ['min.insync.replicas']
    const outcomes = await inChunks(names, (chunk) =>
      this.#context.admin.describeConfigs(chunk.map((name) => ({ type: 'topic', name, keys }))),
    )
    for (const [index, outcome] of outcomes.entries()) {
      if (!outcome.ok && outcome.failure.code === 'CLIENT_TIMED_OUT') throw outcome.failure
      const value = outcome.ok ? outcome.value.find(({ name }) => name === keys[0])?.value : null
      minIsr.set(names[index]!, value ? Number(value) : undefined)
    }
  }

  /** Reads where online brokers store the given partitions, or all their partitions if none are given. */
  async readDirectories(
    { online, directories }: Observation,
    wanted: ReadonlyMap<number, readonly TopicPartition[] | undefined>,
  ): Promise<void> {
    const reads = [...wanted].map(async ([id, partitions]) => {
      if (!online.has(id)) return
      const outcome = await this.#describe(id, partitions)
      const known = directories.get(id)
      if (outcome === undefined) return void directories.delete(id)
      if (!outcome.ok) return void directories.set(id, outcome)
      const located = locate(outcome.value, known?.ok ? known.value.replicas : [])
      directories.set(id, success(located))
      const copying = [...located.replicas.values()].filter(({ future }) => future !== undefined)
      this.#copying.set(id, copying)
    })
    await Promise.all(reads)
  }

  /** Reads the sizes of the new replicas of reassignments in progress. */
  async readSizes(
    { online, reassignments }: Observation,
    tasks: Iterable<Task>,
  ): Promise<Pick<Observation, 'directories'>> {
    const wanted = new Map<number, TopicPartition[]>()
    for (const { name, adding, move } of tasks) {
      if (!reassignments.has(name)) continue
      for (const id of adding) if (online.has(id)) append(wanted, id, move)
    }
    const directories: Observation['directories'] = new Map()
    const reads = [...wanted].map(async ([id, partitions]) => {
      const outcome = await this.#describe(id, partitions)
      if (outcome?.ok) directories.set(id, success(locate(outcome.value, [])))
    })
    await Promise.all(reads)
    return { directories }
  }

  async #describe(
    id: number,
    partitions: readonly TopicPartition[] | undefined,
  ): Promise<Outcome<readonly LogDirectory[]> | undefined> {
    const { admin, clock } = this.#context
    const unique = partitions && [
      ...new Map(partitions.map((it) => [partitionNameOf(it), it])).values(),
    ]
    const query = { brokerIds: [id], ...(unique && { partitions: unique }) }
    const outcome = (await within(clock, admin.describeLogDirs(query)))?.get(id)
    return outcome?.ok === false && isRetriable(outcome.failure) ? undefined : outcome
  }
}

/** Whether starting or cancelling a partition's reassignment could drop an in-sync replica without replacing it. */
function mayShrinkIsr({ move, name }: Task, observation: Observation): boolean {
  const listed = observation.reassignments.get(name)
  const isr = partitionOf(observation, move)?.inSyncReplicas ?? []
  return (
    move.replicas.length < move.from.length ||
    listed?.addingReplicas.some((id) => isr.includes(id)) === true
  )
}

function missingTopics(
  partitions: readonly TopicPartition[],
  known: ReadonlyMap<string, unknown>,
): readonly string[] {
  return [...new Set(partitions.map(({ topic }) => topic))].filter((name) => !known.has(name))
}

function append(map: Map<number, TopicPartition[]>, id: number, partition: TopicPartition): void {
  const list = map.get(id)
  if (list === undefined) map.set(id, [partition])
  else list.push(partition)
}

function locate(
  directories: readonly LogDirectory[],
  known: Iterable<readonly [string, ReplicaLocation]>,
): BrokerDirectories {
  const found = new Map<string, ReplicaLocation>()
  for (const { path, replicas } of directories) {
    for (const { topic, partition, isFuture, sizeBytes } of replicas) {
      const name = partitionNameOf({ topic, partition })
      const log = isFuture ? { future: { path, sizeBytes } } : { path, sizeBytes }
      found.set(name, { topic, partition, ...found.get(name), ...log })
    }
  }
  const paths = new Map(directories.map(({ path, errorCode }) => [path, errorCode === 0]))
  return { paths, replicas: new Map([...known, ...found]) }
}
