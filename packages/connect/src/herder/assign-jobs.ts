import { CONNECTOR, type Job, jobKey, without } from '../storage/job.ts'

export interface AssignorWorker {
  readonly url: string
  readonly owned: readonly Job[]
}

/** What the leader remembers from one rebalance to the next. */
export interface AssignorState {
  /** For each connector and task, the URL of the worker that runs it, or for whose return it is reserved. */
  readonly owners: ReadonlyMap<string, string>
  /** Until when the connectors and tasks of lost workers stay unassigned. */
  readonly deadlineMs: number | undefined
}

export interface AssignorInput {
  readonly workers: readonly AssignorWorker[]
  readonly jobs: readonly Job[]
  readonly previous: AssignorState | undefined
  readonly nowMs: number
  /** How long a lost worker's connectors and tasks wait for its return: `scheduled.rebalance.max.delay.ms`. */
  readonly delayMsMax: number
}

export interface AssignorResult {
  /** The connectors and tasks that each worker gains and loses in a rebalance, in the order of the input's workers. */
  readonly changes: readonly {
    readonly assigned: readonly Job[]
    readonly revoked: readonly Job[]
  }[]
  readonly delayMs: number
  readonly state: AssignorState
}

/**
 * Computes one round of incremental cooperative rebalancing (KIP-415). A task that must move is only revoked. Its
 * worker stops it and rejoins, and the next round assigns it, so it never runs twice.
 */
export function assignJobs({
  delayMsMax,
  jobs,
  nowMs,
  previous,
  workers,
}: AssignorInput): AssignorResult {
  const unclaimed = new Map(jobs.map((job) => [jobKey(job), job]))
  const loads = workers.map(({ owned }) => owned.filter((job) => unclaimed.delete(jobKey(job))))
  const deadlineMs = previous?.deadlineMs ?? nowMs + delayMsMax
  const owners = new Map<string, string>()
  const free: Job[] = []
  for (const [key, job] of unclaimed) {
    const url = previous?.owners.get(key)
    const returned = workers.findIndex((worker) => worker.url === url)
    if (returned >= 0) loads[returned]!.push(job)
    else if (url !== undefined && nowMs < deadlineMs) owners.set(key, url)
    else free.push(job)
  }
  const isWaiting = owners.size > 0
  const running = new Set(workers.flatMap(({ owned }) => owned.map(jobKey)))
  const balanced = [true, false].map((isConnector) => {
    const isOfKind = (job: Job): boolean => (job.task === CONNECTOR) === isConnector
    const shares = loads.map((load) => load.filter(isOfKind))
    const waiting = free.filter(isOfKind)
    // Load is not evened out while a lost worker may still return, because its return would undo the reassignments.
    const excess = isWaiting ? [] : takeExcess(shares, waiting.length)
    for (const job of [...waiting, ...excess.filter((each) => !running.has(jobKey(each)))]) {
      shares.reduce((least, share) => (share.length < least.length ? share : least)).push(job)
    }
    return shares
  })
  const changes = workers.map(({ owned, url }, at) => {
    const share = balanced.flatMap((shares) => shares[at]!)
    for (const job of share) owners.set(jobKey(job), url)
    return { assigned: without(share, owned), revoked: without(owned, share) }
  })
  return {
    changes,
    delayMs: isWaiting ? Math.ceil(deadlineMs - nowMs) : 0,
    state: { owners, deadlineMs: isWaiting ? deadlineMs : undefined },
  }
}

/** Assigns connectors and tasks to workers. Pinned ones all go to the group's leader, and the rest are balanced. */
export function assignWithPinned(
  input: AssignorInput,
  leader: number,
  isPinned: (job: Job) => boolean,
): AssignorResult {
  const { jobs, workers } = input
  const isFree = (job: Job): boolean => !isPinned(job)
  const result = assignJobs({
    ...input,
    jobs: jobs.filter(isFree),
    workers: workers.map(({ owned, url }) => ({ url, owned: owned.filter(isFree) })),
  })
  const pinned = jobs.filter(isPinned)
  const running = workers.flatMap(({ owned }) => owned)
  const changes = result.changes.map(({ assigned, revoked }, at) => ({
    assigned: [...assigned, ...(at === leader ? without(pinned, running) : [])],
    revoked: [
      ...revoked,
      ...without(workers[at]!.owned.filter(isPinned), at === leader ? pinned : []),
    ],
  }))
  return { ...result, changes }
}

/**
 * Removes and returns the connectors or tasks that each worker has above an even share. If the total does not divide
 * evenly, the most loaded workers each keep one more, so that fewer are reassigned.
 */
function takeExcess(shares: readonly Job[][], freeCount: number): Job[] {
  const total = shares.reduce((sum, share) => sum + share.length, freeCount)
  return shares
    .toSorted((one, other) => other.length - one.length)
    .flatMap((share, rank) => {
      const quota = Math.floor(total / shares.length) + (rank < total % shares.length ? 1 : 0)
      // Giving up the highest task numbers first spreads each connector's tasks over the workers.
      return share.sort((one, other) => one.task - other.task).splice(quota)
    })
}
