/**
 * A task is one partition of a subtopology: it reads that partition of each of the subtopology's source topics. One
 * member runs it as an active task. Others may keep a copy of its state as a standby or warm-up task.
 */

/** The subtopology ID and the partition, written as Kafka Streams does: `0_3`. */
export type TaskId = string

export const taskRoles = ['active', 'standby', 'warmup'] as const

export type TaskRole = (typeof taskRoles)[number]

export type Tasks = ReadonlyMap<TaskId, TaskRole>

export const NO_TASKS: ReadonlyMap<TaskId, never> = new Map<TaskId, never>()

/** Limits the memory of one group. A single member's record could hardly list more. */
export const TASKS_MAX = 100_000
/** Every task ID repeats its subtopology ID. Kafka Streams uses small numbers. */
export const SUBTOPOLOGY_ID_LENGTH_MAX = 255

/** One subtopology's tasks, as encoded in messages. */
export interface SubtopologyTasks {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
}

export type TaskLists<List> = { [Role in TaskRole as `${Role}Tasks`]: List }

export interface EncodedTasks {
  subtopologyId: string
  partitions: number[]
  unknownTaggedFields: null
}

/** The tasks that a member reports. Unlike in `Tasks`, a task may have several roles while the client converts it. */
export type OwnedTasks = Readonly<Record<TaskRole, ReadonlySet<TaskId>>>

export function formatTaskId(subtopologyId: string, partition: number): TaskId {
  return `${subtopologyId}_${partition}`
}

export function parseTaskId(task: TaskId): { subtopologyId: string; partition: number } {
  const at = task.lastIndexOf('_')
  return { subtopologyId: task.slice(0, at), partition: Number(task.slice(at + 1)) }
}

export function listTaskIds(subtopologies: readonly SubtopologyTasks[]): TaskId[] {
  return subtopologies.flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => formatTaskId(subtopologyId, partition)),
  )
}

export function decodeTasks(lists: TaskLists<readonly SubtopologyTasks[]>): Tasks {
  // The active role comes last, so that it wins if a record lists a task twice.
  return new Map(
    taskRoles
      .toReversed()
      .flatMap((role) => listTaskIds(lists[`${role}Tasks`]).map((task) => [task, role] as const)),
  )
}

/** Returns the tasks of each role, sorted by subtopology and partition. */
export function encodeTasks(tasks: Tasks): TaskLists<EncodedTasks[]> {
  const encode = (role: TaskRole): EncodedTasks[] => {
    const ids = tasks.keys().filter((task) => tasks.get(task) === role)
    const groups = Map.groupBy(ids.map(parseTaskId), ({ subtopologyId }) => subtopologyId)
    return [...groups.keys()].sort().map((subtopologyId) => ({
      subtopologyId,
      partitions: groups
        .get(subtopologyId)!
        .map(({ partition }) => partition)
        .sort((one, other) => one - other),
      unknownTaggedFields: null,
    }))
  }
  return {
    activeTasks: encode('active'),
    standbyTasks: encode('standby'),
    warmupTasks: encode('warmup'),
  }
}

export function hasSameEntries(
  one: ReadonlyMap<string, string>,
  other: ReadonlyMap<string, string>,
): boolean {
  if (one === other) return true
  return one.size === other.size && one.entries().every(([key, value]) => other.get(key) === value)
}

/** Returns null if a heartbeat leaves the member's tasks out, because they have not changed. */
export function readOwnedTasks({
  activeTasks,
  standbyTasks,
  warmupTasks,
}: TaskLists<readonly SubtopologyTasks[] | null>): OwnedTasks | null {
  if (activeTasks === null) return null
  return {
    active: new Set(listTaskIds(activeTasks)),
    standby: new Set(listTaskIds(standbyTasks ?? [])),
    warmup: new Set(listTaskIds(warmupTasks ?? [])),
  }
}

export function ownsOnly(owned: OwnedTasks, tasks: Tasks): boolean {
  return taskRoles.every((role) => owned[role].values().every((task) => tasks.get(task) === role))
}

export function ownsAll(owned: OwnedTasks, tasks: Tasks): boolean {
  return tasks.entries().every(([task, role]) => owned[role].has(task))
}

/** A member that has not reported its tasks counts as owning them all. */
export function ownsAny(owned: OwnedTasks | null, tasks: Tasks): boolean {
  return tasks.entries().some(([task, role]) => owned?.[role].has(task) ?? true)
}
