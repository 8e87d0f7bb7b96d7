import type { faultTest } from 'samsa/testing'

export type FaultTestOptions = Parameters<typeof faultTest>[0]
export type Start = FaultTestOptions['start']
export type Outcome = Awaited<ReturnType<typeof faultTest>>['outcome']

/** An application with a known bug, and its corrected version. */
export interface Program {
  /** What is wrong with the faulty version. */
  readonly bug: string
  /** The outcomes with which a fault test may catch the bug. */
  readonly outcomes: readonly Outcome[]
  /** Words of the likely cause in the report. */
  readonly cause: RegExp
  /** Builds or installs what the version needs. Returns the options of `faultTest`, or the arguments of `samsa fault-test`. */
  prepare(version: 'faulty' | 'corrected'): Promise<FaultTestOptions | readonly string[]>
}
