import type { OperationsHarness } from './harness.ts'

/**
 * The command line of an Apache Kafka tool. Placeholders: `BOOT` and `QUORUM` are the bootstrap options for the
 * brokers and for a controller, `FOLDER` is the cluster's directory, and `DIRECTORY-N` is the ID of node N's
 * metadata directory.
 */
export type ToolCommand = string

export interface CommandStep {
  readonly command: ToolCommand
  /**
   * Whether the command must fail on Apache Kafka. Prevents a broken scenario from passing by failing on both
   * clusters.
   */
  readonly shouldFail: boolean
  /**
   * If set, the command is repeated until its output matches, because nodes may apply a change after the client has
   * had its response.
   */
  readonly until?: RegExp
}

/** A test step that prepares the cluster between two tool commands. */
export type SetupAction = (harness: OperationsHarness) => Promise<unknown>

export type OperationStep = CommandStep | SetupAction

export const succeeds = (command: ToolCommand): CommandStep => ({ command, shouldFail: false })

export const fails = (command: ToolCommand, until?: RegExp): CommandStep => ({
  command,
  shouldFail: true,
  ...(until === undefined ? {} : { until }),
})

export const prints = (command: ToolCommand, until: RegExp): CommandStep => ({
  ...succeeds(command),
  until,
})
