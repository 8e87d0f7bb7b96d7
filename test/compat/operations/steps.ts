import type { Stage } from './stage.ts'

/**
 * Words of one of Apache Kafka's tools. `BOOT` and `QUORUM` stand for the options that name the brokers and a
 * controller, `FOLDER` for the cluster's folder, `DIRECTORY-N` for the id of the metadata directory of node N.
 */
export type Command = string

export interface Asking {
  readonly command: Command
  /** On Apache Kafka, so that a story which has gone astray does not pass by failing on both clusters. */
  readonly isRefused: boolean
  /** The command is repeated until it prints this: nodes hear of a change later than who has asked for it. */
  readonly until?: RegExp
}

/** What is done to the cluster between two commands. */
export type Deed = (stage: Stage) => Promise<unknown>

export type Step = Asking | Deed

export const done = (command: Command): Asking => ({ command, isRefused: false })

export const refused = (command: Command, until?: RegExp): Asking => ({
  command,
  isRefused: true,
  ...(until === undefined ? {} : { until }),
})

export const shows = (command: Command, until: RegExp): Asking => ({ ...done(command), until })
