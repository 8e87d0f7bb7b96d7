import type { faultTest } from 'samsa/testing'

export type FaultTestOptions = Extract<Parameters<typeof faultTest>[0], { start: unknown }>
export type Start = FaultTestOptions['start']
export type Outcome = Awaited<ReturnType<typeof faultTest>>['outcome']
export type Version = 'faulty' | 'corrected'

/** An application with a known bug, and its corrected version. */
export interface Program {
  /** What is wrong with the faulty version. */
  readonly bug: string
  /** The outcomes with which a fault test may catch the bug. */
  readonly outcomes: readonly Outcome[]
  /** The bug must be caught within this many seeds, instead of ten. */
  readonly seedsMax?: number
  /** Words of the likely cause in the report. */
  readonly cause: RegExp
  /**
   * Builds or installs what the version needs. Returns the options of `faultTest`, or the arguments of
   * `samsa fault-test`. `samsa` is the directory of the package under test.
   */
  prepare(version: Version, samsa: string): Promise<FaultTestOptions | readonly string[]>
}
