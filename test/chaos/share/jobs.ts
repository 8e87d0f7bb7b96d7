/** The jobs of the share campaign. A job's number determines its partition, its offset, its value and its outcome. */
import type { AcknowledgeType } from '@samsa/client/share'

export const TOPIC = 'jobs'
export const GROUP = 'workers'
export const PARTITIONS = 6
export const DELIVERY_LIMIT = 5

export const jobAt = (partition: number, offset: number): number => offset * PARTITIONS + partition
export const partitionOfJob = (job: number): number => job % PARTITIONS
export const valueOfJob = (job: number): string => JSON.stringify(`job ${job} `.padEnd(62, '.'))

export function describeJob(job: number): string {
  return `the job at offset ${Math.floor(job / PARTITIONS)} of ${TOPIC}-${partitionOfJob(job)}`
}

/** The divisors are primes, so that every partition has each kind of job. */
export function decideOutcome(
  job: number,
  deliveryCount: number,
): Exclude<AcknowledgeType, 'renew'> {
  if (job % 499 === 1) return 'reject'
  const failures = job % 1999 === 2 ? Infinity : job % 307 === 3 ? 2 : job % 101 === 4 ? 1 : 0
  return deliveryCount <= failures ? 'release' : 'accept'
}
