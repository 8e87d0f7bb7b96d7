/**
 * The guarantees of a share group, checked on the workers' journals. Each check returns its violations.
 *
 * A leader acquires a job at an unknown time between a ShareFetch and its response, and a worker may read the response
 * much later. So a job that merely arrives after a confirmed accept is no violation. These are:
 *
 * 1. The job's ShareFetch was sent after the confirmation had arrived.
 * 2. The accept was confirmed within its lock, so its worker held the job from the delivery until the end. Then no
 *    ShareFetch that was sent after that delivery may return the job, and the job may have no dead letter.
 * 3. Two accepts were confirmed within their locks, or the job arrives after one of them with a higher delivery count.
 *    This finds a ShareFetch that was already waiting at the leader.
 *
 * Rules 2 and 3 need the lock because, like Apache Kafka, a leader confirms a late acknowledgement of any record below
 * the start offset. A confirmed reject ends a job's deliveries in the same way as an accept.
 */
import { DELIVERY_LIMIT, describeJob, valueOfJob } from './jobs.ts'

/** Allows for the resolution of the leader's timers. */
const LOCK_MARGIN_MS = 20
/** A killed worker may not have journaled its last deliveries, but a job lives through only one kill. */
const UNSEEN_DELIVERIES_MAX = 2

export interface Delivery {
  readonly job: number
  readonly worker: string
  readonly deliveryCount: number
  /** The times of the ShareFetch and of its response. */
  readonly sentUs: number
  readonly receivedUs: number
  readonly lockMs: number
  /** Whether the worker's handler had succeeded for the job before the acknowledgement. */
  hasRun: boolean
  /** Set even if the request may not have reached the leader. */
  acknowledgement: 'accept' | 'reject' | undefined
  /** Infinity if the acknowledgement was not confirmed. */
  confirmedUs: number
}

export interface DeadLetter {
  readonly job: number
  readonly value: string
  readonly deliveryCount: number
}

export interface ShareGroupRun {
  /** The number of jobs that were sent. */
  readonly jobs: number
  readonly deliveries: readonly Delivery[]
  readonly deadLetters: readonly DeadLetter[]
}

const isAccepted = (it: Delivery): boolean => it.acknowledgement === 'accept'
const isConfirmedInLock = ({ confirmedUs, sentUs, lockMs }: Delivery): boolean =>
  confirmedUs < sentUs + (lockMs - LOCK_MARGIN_MS) * 1000

function describeDelivery(it: Delivery): string {
  const confirmed = it.confirmedUs < Infinity ? `, confirmed at ${it.confirmedUs}` : ''
  return `delivery ${it.deliveryCount} to ${it.worker} (${it.sentUs} to ${it.receivedUs} µs${confirmed})`
}

export function checkShareGroup({ jobs, deliveries, deadLetters }: ShareGroupRun): string[] {
  const deliveriesByJob = Map.groupBy(deliveries, ({ job }) => job)
  const lettersByJob = Map.groupBy(deadLetters, ({ job }) => job)
  const violations: string[] = []
  for (let job = 0; job < jobs; job++) {
    const ofJob = deliveriesByJob.get(job) ?? []
    const problems = [
      ...checkDeliveries(ofJob),
      ...checkOutcome(ofJob, lettersByJob.get(job) ?? []),
    ]
    for (const problem of problems) violations.push(`${describeJob(job)} ${problem}`)
  }
  for (const job of [...deliveriesByJob.keys(), ...lettersByJob.keys()]) {
    if (!(job >= 0 && job < jobs)) violations.push(`${describeJob(job)} was never sent`)
  }
  return violations
}

function checkDeliveries(deliveries: readonly Delivery[]): string[] {
  const problems: string[] = []
  for (const one of deliveries) {
    if (one.deliveryCount > DELIVERY_LIMIT)
      problems.push(`exceeds the delivery limit: ${describeDelivery(one)}`)
    if (isAccepted(one) && !one.hasRun)
      problems.push(`is accepted, although its handler has not succeeded: ${describeDelivery(one)}`)
    for (const other of deliveries) {
      const problem = other === one ? undefined : compareDeliveries(one, other)
      if (problem !== undefined)
        problems.push(`${problem}: ${describeDelivery(one)}, and ${describeDelivery(other)}`)
    }
  }
  return problems
}

function compareDeliveries(one: Delivery, later: Delivery): string | undefined {
  if (later.sentUs > one.confirmedUs) return `returns after a confirmed ${one.acknowledgement}`
  if (!isConfirmedInLock(one)) return undefined
  if (later.sentUs > one.receivedUs)
    return `returns during the lock of a confirmed ${one.acknowledgement}`
  if (later.receivedUs > one.confirmedUs && later.deliveryCount > one.deliveryCount)
    return `returns to a waiting fetch after a confirmed ${one.acknowledgement}`
  const isTwice = isConfirmedInLock(later) && later.confirmedUs >= one.confirmedUs
  return isTwice ? 'is confirmed twice within a lock' : undefined
}

/** After a failover, a job may have two dead letters. */
function checkOutcome(deliveries: readonly Delivery[], letters: readonly DeadLetter[]): string[] {
  if (letters.length === 0)
    return deliveries.some(isAccepted) ? [] : ['is neither accepted nor dead-lettered']
  const problems: string[] = []
  const isRejected = deliveries.some((it) => it.acknowledgement === 'reject')
  const hasUsedDeliveries = deliveries.length + UNSEEN_DELIVERIES_MAX >= DELIVERY_LIMIT
  for (const { job, value, deliveryCount } of letters) {
    if (value !== valueOfJob(job)) problems.push(`has a dead letter with the wrong value: ${value}`)
    if (!isRejected && !(hasUsedDeliveries && deliveryCount >= DELIVERY_LIMIT))
      problems.push('is dead-lettered, although it was not rejected and had deliveries left')
  }
  if (deliveries.some((it) => isAccepted(it) && isConfirmedInLock(it)))
    problems.push('is dead-lettered, although an accept was confirmed within its lock')
  return problems
}
