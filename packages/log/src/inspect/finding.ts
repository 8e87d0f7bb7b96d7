/**
 * How a problem in a log directory can be fixed:
 *
 * | remedy | meaning |
 * | --- | --- |
 * | `start` | the node fixes it automatically at its next start |
 * | `repair` | `repairPartition` discards the unreadable data and keeps the rest |
 * | `restore` | restore the file from a backup or from another quorum node |
 * | `fetch` | copy from another replica, because the data is not in this directory |
 */
export type Remedy = 'start' | 'repair' | 'restore' | 'fetch'

/** A problem found in a log directory. */
export interface Finding {
  readonly path: string
  /** Byte position in the file; null if the problem concerns the whole file. */
  readonly position: number | null
  readonly what: string
  readonly remedy: Remedy
}

export type Report = (finding: Finding) => void
