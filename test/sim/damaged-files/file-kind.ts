/** One row of the sweep: a kind of file in a log directory, or a set of files that an administrator treats as one. */
export interface FileKind {
  readonly name: string
  /**
   * Matches the paths of this kind. Each directory with matching files is damaged in cases of its own. Files for
   * which the pattern captures the same `unit` group are damaged together.
   */
  readonly pattern: RegExp
  /** Whether the row combines files of other kinds. Such a row does not make a file known to the sweep. */
  readonly isCombination?: boolean
  /** Whether the node may refuse to start. */
  readonly mayRefuseStart?: boolean
  /** Whether the kind is damaged on a node that has already found a loss. */
  readonly isAfterLoss?: boolean
  /** Whether deleting the file accepts a reported loss, so that only aborted records are checked. */
  readonly acceptsLoss?: boolean
  /** The names of the damages that apply; by default all that are not optional. */
  readonly damages?: readonly string[]
}
