/**
 * The `sticky` task assignor. In order of priority:
 *
 * 1. The members' numbers of active tasks differ by at most one, and each process gets its share of the odd ones.
 * 2. A process has a task at most once, so a standby task is always in another process than its active task.
 * 3. A task stays on its member, or else goes to the process that has the newest copy of its state.
 * 4. The other tasks go to the members with the fewest, with each subtopology spread over the processes.
 */
import type { Steps } from '../modern/steps.ts'
import { formatTaskId, type TaskId, type TaskRole, type Tasks } from './tasks.ts'

export interface AssignedSubtopology {
  readonly subtopologyId: string
  readonly taskCount: number
  /** Only tasks with a changelog get standby tasks. */
  readonly isStateful: boolean
}

export interface TaskCandidate {
  readonly memberId: string
  readonly processId: string
  /** The member's previous target assignment. */
  readonly target: Tasks
  /** The tasks that the member runs now. They differ from its target during a rebalance. */
  readonly assigned: Tasks
  /** The sum of the changelog offsets of each task that has state in the member's process. */
  readonly offsets: ReadonlyMap<TaskId, bigint>
}

interface Process {
  readonly members: Member[]
  readonly tasks: Set<TaskId>
  /** How many more of its members may get one active task above the even share. */
  extrasLeft: number
}

interface Member {
  readonly process: Process
  readonly tasks: Map<TaskId, TaskRole>
}

/** A member's reason to get a task. The higher rank wins, and then the higher offset. */
interface Claim {
  readonly member: Member
  readonly rank: number
  readonly offset: bigint
}

const ranks = { targetActive: 4, runningActive: 3, standby: 2, stateOnDisk: 1 }

export function* assignTasks(
  candidates: readonly TaskCandidate[],
  subtopologies: readonly AssignedSubtopology[],
  standbyCount: number,
): Steps<Map<string, Tasks>> {
  const assignor = new StickyAssignor()
  const assignments = new Map<string, Tasks>()
  for (const candidate of candidates) {
    assignments.set(candidate.memberId, assignor.addMember(candidate))
    yield 1 + candidate.target.size + candidate.assigned.size + candidate.offsets.size
  }
  if (candidates.length === 0) return assignments
  const stateful = subtopologies.filter(({ isStateful }) => isStateful)
  yield* assignor.assignActive(subtopologies)
  yield* assignor.assignStandby(stateful, standbyCount)
  return assignments
}

class StickyAssignor {
  readonly #processes = new Map<string, Process>()
  readonly #members: Member[] = []
  readonly #claims = new Map<TaskId, Claim[]>()
  /** The number of active tasks that every member gets. */
  #share = 0
  /** How many more members get one active task above the share. */
  #extrasLeft = 0

  /** Returns the map that receives the member's tasks. */
  addMember({ processId, target, assigned, offsets }: TaskCandidate): Tasks {
    const process = this.#processes.get(processId) ?? {
      members: [],
      tasks: new Set(),
      extrasLeft: 0,
    }
    const member: Member = { process, tasks: new Map() }
    this.#processes.set(processId, process)
    this.#members.push(member)
    process.members.push(member)
    for (const task of new Set([...target.keys(), ...assigned.keys(), ...offsets.keys()])) {
      const claims = this.#claims.get(task) ?? []
      const rank = rankClaim(target.get(task), assigned.get(task))
      claims.push({ member, rank, offset: offsets.get(task) ?? 0n })
      this.#claims.set(task, claims)
    }
    return member.tasks
  }

  *assignActive(subtopologies: readonly AssignedSubtopology[]): Steps<void> {
    const tasks = listBySubtopology(subtopologies)
    const { length } = this.#members
    this.#share = Math.floor(tasks.length / length)
    this.#extrasLeft = tasks.length % length
    for (const process of this.#processes.values()) {
      process.extrasLeft = Math.ceil((this.#extrasLeft * process.members.length) / length)
    }
    const pending = new Set(tasks)
    const byPartition = listByPartition(subtopologies)
    yield 2 * tasks.length
    for (const isKeeping of [true, false]) {
      for (const task of byPartition) {
        if (!pending.has(task)) continue
        const claims = this.#listClaims(task)
        const member = isKeeping ? this.#findKeeper(claims) : this.#findNearState(claims)
        yield 1 + claims.length
        if (member === undefined) continue
        this.#giveActive(member, task)
        pending.delete(task)
      }
    }
    yield* this.#spreadActive([...pending].reverse())
  }

  #findKeeper([best]: readonly Claim[]): Member | undefined {
    const isOwner = best !== undefined && best.rank >= ranks.runningActive
    return isOwner && this.#hasRoom(best.member) ? best.member : undefined
  }

  /** Any member of a process can use the state in that process's directory. */
  #findNearState(claims: readonly Claim[]): Member | undefined {
    for (const { member, rank } of claims) {
      if (rank > ranks.stateOnDisk && this.#hasRoom(member)) return member
      const other = findLeastLoaded(member.process)
      if (this.#hasRoom(other)) return other
    }
    return undefined
  }

  /** Fills the members level by level, taking tasks from the end of the list. */
  *#spreadActive(tasks: TaskId[]): Steps<void> {
    const interleaved = [...this.#processes.values()]
      .flatMap(({ members }) => members.map((member, at) => ({ member, at: at / members.length })))
      .sort((one, other) => one.at - other.at)
    for (let level = 0; level <= this.#share && tasks.length > 0; level++) {
      for (const { member } of interleaved) {
        if (member.tasks.size !== level || !this.#hasRoom(member)) continue
        this.#giveActive(member, tasks.pop()!)
      }
      yield interleaved.length
    }
  }

  #hasRoom({ tasks, process }: Member): boolean {
    if (tasks.size !== this.#share) return tasks.size < this.#share
    return this.#extrasLeft > 0 && process.extrasLeft > 0
  }

  #giveActive(member: Member, task: TaskId): void {
    if (member.tasks.size === this.#share) {
      this.#extrasLeft--
      member.process.extrasLeft--
    }
    give(member, task, 'active')
  }

  *assignStandby(stateful: readonly AssignedSubtopology[], wantedCount: number): Steps<void> {
    const processes = [...this.#processes.values()]
    const count = Math.min(wantedCount, processes.length - 1)
    if (count === 0) return
    const pending: TaskId[] = []
    for (const task of listByPartition(stateful)) {
      const claims = this.#listClaims(task)
      let missing = count
      for (const { member, rank } of claims) {
        if (missing === 0 || member.process.tasks.has(task)) continue
        give(rank > ranks.stateOnDisk ? member : findLeastLoaded(member.process), task, 'standby')
        missing--
      }
      for (; missing > 0; missing--) pending.push(task)
      yield 1 + claims.length
    }
    for (const task of pending) {
      const process = processes
        .filter((each) => !each.tasks.has(task))
        .reduce((best, each) => (loadOf(each) < loadOf(best) ? each : best))
      give(findLeastLoaded(process), task, 'standby')
      yield processes.length
    }
    while (yield* this.#moveStandbys());
  }

  /**
   * Moves standby tasks to members that have at least two tasks fewer, and returns whether any has moved. A smaller
   * gain would not be worth restoring the state, and the next assignment could undo it.
   */
  *#moveStandbys(): Steps<boolean> {
    const byLoad = this.#members.toSorted((one, other) => one.tasks.size - other.tasks.size)
    let hasMoved = false
    for (const from of byLoad.toReversed()) {
      const isLighter = (member: Member): boolean => member.tasks.size + 2 <= from.tasks.size
      const receivers = byLoad.filter(isLighter)
      yield byLoad.length
      for (const [task, role] of receivers.length === 0 ? [] : from.tasks) {
        if (role === 'active') continue
        const to = receivers.find(
          (it) => isLighter(it) && (it.process === from.process || !it.process.tasks.has(task)),
        )
        yield receivers.length
        if (to === undefined) continue
        from.tasks.delete(task)
        from.process.tasks.delete(task)
        give(to, task, 'standby')
        hasMoved = true
      }
    }
    return hasMoved
  }

  /** Returns the best claim first. */
  #listClaims(task: TaskId): readonly Claim[] {
    const claims = this.#claims.get(task) ?? []
    return claims.sort((one, other) => other.rank - one.rank || Number(other.offset - one.offset))
  }
}

function rankClaim(target: TaskRole | undefined, assigned: TaskRole | undefined): number {
  if (target === 'active') return ranks.targetActive
  if (assigned === 'active') return ranks.runningActive
  return (target ?? assigned) === undefined ? ranks.stateOnDisk : ranks.standby
}

function give(member: Member, task: TaskId, role: TaskRole): void {
  member.tasks.set(task, role)
  member.process.tasks.add(task)
}

const loadOf = ({ tasks, members }: Process): number => tasks.size / members.length

function findLeastLoaded({ members }: Process): Member {
  return members.reduce((best, member) => (member.tasks.size < best.tasks.size ? member : best))
}

function listBySubtopology(subtopologies: readonly AssignedSubtopology[]): TaskId[] {
  return subtopologies.flatMap(({ subtopologyId, taskCount }) =>
    Array.from({ length: taskCount }, (_, partition) => formatTaskId(subtopologyId, partition)),
  )
}

/** In this order, a member that has too many tasks gives up some of each subtopology. */
function listByPartition(subtopologies: readonly AssignedSubtopology[]): TaskId[] {
  const tasks: TaskId[] = []
  for (let [partition, left] = [0, subtopologies]; left.length > 0; partition++) {
    left = left.filter(({ taskCount }) => taskCount > partition)
    for (const { subtopologyId } of left) tasks.push(formatTaskId(subtopologyId, partition))
  }
  return tasks
}
