import type { Stage } from './stage.ts'

/**
 * The command line of an Apache Kafka tool. Placeholders: `BOOT` and `QUORUM` are the bootstrap options for the
 * brokers and for a controller, `FOLDER` is the cluster's directory, and `DIRECTORY-N` is the ID of node N's
 * metadata directory.
 */
export type Command = string

export interface Asking {
  readonly command: Command
  /**
   * Whether the command must fail on Apache Kafka. Prevents a broken scenario from passing by failing on both
   * clusters.
   */
  readonly isRefused: boolean
  /**
   * The command is repeated until its output matches, because nodes learn of a change after the client that
   * requested it.
   */
  readonly until?: RegExp
}

/** An action on the cluster between two commands. */
export type Deed = (stage: Stage) => Promise<unknown>

export type Step = Asking | Deed

export const done = (command: Command): Asking => ({ command, isRefused: false })

export const refused = (command: Command, until?: RegExp): Asking => ({
  command,
  isRefused: true,
  ...(until === undefined ? {} : { until }),
})

export const shows = (command: Command, until: RegExp): Asking => ({ ...done(command), until })
