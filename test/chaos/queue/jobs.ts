/** The jobs of the queue campaign. A job's data says what its handler does. */
export const TOPIC = 'jobs'
export const ATTEMPTS = 3
export const RETRY_DELAY_MS = 400

/** The handlers of `audit` succeed at once, so that group has no reason to run a job twice. */
export const groups = ['jobs-workers', 'audit'] as const
export type Group = (typeof groups)[number]

export type Kind = keyof typeof periods | 'plain' | 'crashing' | 'truncated'

export interface JobData {
  readonly index: number
  readonly kind: Kind
  /** Both times are taken before `send`, and are equal for a job without a delay. */
  readonly sentMs: number
  readonly dueMs: number
}

/** One job in so many is of each kind. The periods are primes, so that every kind is also delayed. */
const periods = {
  /** Times out on every attempt. */
  hanging: 997,
  failing: 499,
  rejected: 307,
  /** Times out on its first attempt. */
  stalling: 251,
  /** Throws `RetryLaterError` for a while. */
  postponed: 101,
  /** Outlasts the timeout for stopping its worker. */
  slow: 53,
  /** Fails on all attempts but the last. */
  flaky: 23,
} as const

export function chooseKind(index: number): Kind {
  const found = Object.entries(periods).find(([, period]) => index % period === period - 1)
  return (found?.[0] ?? 'plain') as Kind
}

/** Cancels one job in 37, at a time when it may be delayed, waiting, running or finished. */
export function chooseCancelMs({ index, kind }: JobData): number | undefined {
  return index % 37 === 0 && kind !== 'truncated' ? (index * 7919) % 400 : undefined
}

/** Delays every fifth job. */
export function chooseDelayMs(index: number, delayMsMax: number): number {
  return index % 5 === 0 ? 1 + ((index * 7919) % delayMsMax) : 0
}
