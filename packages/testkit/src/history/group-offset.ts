import type { Findings } from './findings.ts'

/** An offset commit that was sent and may be the group's current offset. */
interface Commit {
  readonly offset: number
  /** The name of the client that committed the offset. For a transactional commit, the name of the transaction. */
  readonly client: string
  readonly sentAt: number
  /**
   * Index of the offset commit's response in the history of client operations; −1 while the outcome is unknown and
   * the commit may still take effect (at most once).
   */
  doneAt: number
  /**
   * Index in the history of client operations after which this offset commit is certainly overwritten by a later
   * one; −1 if it may still be current.
   */
  replacedAt: number
}

/**
 * An offset fetch that did not return the latest commit. Later operations show whether the fetch was stale or the
 * commit was lost.
 */
interface SuspectFetch {
  readonly what: string
  readonly after: Commit
  readonly at: number
}

/**
 * The most offset commits that the consistency checker retains for pending offset fetches. Beyond that, it leaves
 * those fetches unchecked.
 */
const HELD_MAX = 1000

/**
 * Checks that a group's committed offset for one partition is consistent under concurrent OffsetCommit and
 * OffsetFetch requests. Every fetched offset must match a commit that was sent. That commit must not have been
 * definitely overwritten before the fetch began.
 */
export class GroupOffset {
  readonly #name: string
  readonly #findings: Findings
  #commits: Commit[]
  /** For each client with a pending offset fetch, the index of that request in the history of client operations. */
  readonly #pendingFetches: Map<string, number>
  /**
   * Offsets sent in TxnOffsetCommit whose transactions may never commit. Each maps to its latest request's index in
   * the history of client operations.
   */
  readonly #uncommitted: Map<number, number>
  #suspect: SuspectFetch | undefined
  #highest: number

  constructor(name: string, findings: Findings) {
    this.#name = name
    this.#findings = findings
    // A new group has no committed offset.
    this.#commits = [{ offset: -1, client: '', sentAt: -1, doneAt: -1, replacedAt: -1 }]
    this.#pendingFetches = new Map()
    this.#uncommitted = new Map()
    this.#suspect = undefined
    this.#highest = -1
  }

  /**
   * Records an offset that a transaction has sent. No offset fetch may return it before the transaction's commit is
   * requested.
   */
  sendInTransaction(offset: number, at: number): void {
    this.#uncommitted.set(offset, at)
  }

  commit(client: string, offset: number, at: number): void {
    this.#highest = Math.max(this.#highest, offset)
    this.#commits.push({ offset, client, sentAt: at, doneAt: -1, replacedAt: -1 })
  }

  committed(client: string, offset: number, at: number): void {
    const done = this.#sentBy(client, offset)
    if (done === undefined) return
    done.doneAt = at
    this.#uncommitted.delete(offset)
    for (const commit of this.#commits) {
      const isBefore = commit.sentAt < 0 || (commit.doneAt >= 0 && commit.doneAt < done.sentAt)
      if (isBefore && commit.replacedAt < 0) commit.replacedAt = at
    }
    if (this.#commits.length > HELD_MAX) this.#pendingFetches.clear()
    if (this.#pendingFetches.size > 0) return
    this.#commits = this.#commits.filter(({ replacedAt }) => replacedAt < 0)
  }

  commitFailed(client: string, offset: number): void {
    const failed = this.#sentBy(client, offset)
    this.#commits = this.#commits.filter((commit) => commit !== failed)
  }

  fetchStarted(client: string, at: number): void {
    this.#pendingFetches.set(client, at)
  }

  /**
   * Checks the result of an offset fetch. Returns the client or transaction that committed that offset, if it is
   * unambiguous.
   */
  fetched(client: string, offset: number, at: number): string | undefined {
    const startedAt = this.#pendingFetches.get(client)
    if (startedAt === undefined) return undefined
    this.#pendingFetches.delete(client)
    const current = this.#commits.filter(
      ({ replacedAt }) => replacedAt < 0 || replacedAt > startedAt,
    )
    const [fitting, rival] = current.filter((commit) => commit.offset === offset)
    if (fitting !== undefined) {
      // An earlier offset fetch may have missed the commit that this fetch returns. Then report that earlier fetch
      // as stale, instead of reporting the commit as lost.
      this.#decide(fitting === this.#suspect?.after ? 'stale-commit' : 'lost-commit')
      return rival === undefined ? fitting.client : undefined
    }
    const last = current.findLast(({ doneAt }) => doneAt >= 0 && doneAt < startedAt) ?? current[0]!
    const what = `${this.#name}: fetched offset ${offset}, but ${last.offset} was committed`
    const sentAt = this.#uncommitted.get(offset)
    if (sentAt !== undefined) this.#findings.add('uncommitted-offset', what, sentAt, at)
    else if (offset > this.#highest) this.#findings.add('unwritten-commit', what, last.doneAt, at)
    else this.#suspect ??= { what, after: last, at }
    return undefined
  }

  /**
   * Runs the final check of the group's offset. If an offset fetch missed a commit and no later fetch returned it,
   * the commit is reported as lost.
   */
  finish(): void {
    this.#decide('lost-commit')
  }

  #decide(name: 'stale-commit' | 'lost-commit'): void {
    const suspect = this.#suspect
    this.#suspect = undefined
    if (suspect !== undefined)
      this.#findings.add(name, suspect.what, suspect.after.doneAt, suspect.at)
  }

  #sentBy(client: string, offset: number): Commit | undefined {
    return this.#commits.findLast(
      (commit) => commit.client === client && commit.offset === offset && commit.doneAt < 0,
    )
  }
}
