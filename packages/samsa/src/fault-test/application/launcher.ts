import type * as api from '../../../types/testing.d.ts'
import type { Finding } from '../finding.ts'

export interface LaunchContext extends Omit<api.ApplicationContext, 'exit'> {
  /** Reports that the instance has exited by itself. */
  readonly onExit: (finding: Finding) => void
}

/** One running instance of the application. */
export interface Instance extends Pick<api.Application, 'send'> {
  stop(): Promise<void>
  /** Ends the instance at once. Only a process has this method. */
  kill?(): Promise<void>
  /** The last lines that a process has printed. */
  readonly output?: string
}

/** Starts instances of an application, in this process or as a command. */
export interface Launcher {
  readonly startsProcesses: boolean
  start(context: LaunchContext): Promise<Instance>
  /** The words or options that repeat a run with this plan. */
  formatRepeat(plan: readonly string[]): string
}
