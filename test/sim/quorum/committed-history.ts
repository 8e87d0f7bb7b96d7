import { type CommittedBatch, type ControlRecord, type SnapshotHead, votersOf } from '@samsa/raft'
import type { VoterSet } from '@samsa/raft/core'

/** The KRaft voter set, as text, and the offset from which it applies. */
interface VotersFrom {
  readonly offset: number
  readonly text: string
}

/**
 * The committed metadata records, as the first simulated replica to receive them saw them. All other replicas must
 * receive the same records.
 */
export class CommittedHistory {
  readonly #batches: Map<number, string>
  /** For each offset, the contents of the test's state machine after all earlier records were applied. */
  readonly #states: Map<number, string>
  /** The records that KRaft leaders have appended, keyed by the epoch and offset that each append returned. */
  readonly #promised: Map<string, string>
  readonly #voters: VotersFrom[]
  #end: number
  #lastEpoch: number
  #records: number

  constructor() {
    this.#batches = new Map()
    this.#states = new Map()
    this.#promised = new Map()
    this.#voters = []
    this.#end = 0
    this.#lastEpoch = 0
    this.#records = 0
  }

  /** End offset of the committed records that any replica has received. */
  get end(): number {
    return this.#end
  }

  /** Epoch of the last committed record. */
  get lastEpoch(): number {
    return this.#lastEpoch
  }

  /** Number of committed records that the test appended, which excludes control records. */
  get records(): number {
    return this.#records
  }

  /**
   * Records the offset that a KRaft leader returned for an append, to check it later. Callers rely on that offset
   * to wait for the commit.
   */
  promised(epoch: number, offset: number, name: string): void {
    this.#promised.set(`${epoch}/${offset}`, name)
  }

  committed(who: string, batch: CommittedBatch, values: readonly string[]): void {
    const { baseOffset, controlRecords, lastOffset, leaderEpoch, records } = batch
    const names = records.map(({ message }) => (message as { name: string }).name)
    names.forEach((name, index) => {
      const promised = this.#promised.get(`${leaderEpoch}/${baseOffset + index}`)
      if (promised === undefined || promised === name) return
      throw new Error(
        `${who}: offset ${baseOffset + index} has ${name}, but the leader returned that offset for ${promised}`,
      )
    })
    const text = `epoch ${leaderEpoch}: ${[...names, ...controlRecords.map(textOf)].join(' ')}`
    this.#expect(this.#batches, baseOffset, text, who)
    if (records.length + controlRecords.length !== lastOffset - baseOffset + 1) {
      throw new Error(
        `${who}: the record count of the batch at ${baseOffset} does not match its offsets`,
      )
    }
    this.#expect(this.#states, lastOffset + 1, values.join(' '), who)
    if (lastOffset < this.#end) return
    controlRecords.forEach((record, index) => {
      if (record.kind !== 'voters') return
      this.#voters.push({ offset: baseOffset + index, text: textOf(record) })
    })
    this.#end = lastOffset + 1
    this.#lastEpoch = leaderEpoch
    this.#records += records.length
  }

  loaded(who: string, { id, voters }: SnapshotHead, values: readonly string[]): void {
    this.#expect(this.#states, id.offset, values.join(' '), who)
    if (voters !== null)
      this.checkVoters(`the snapshot loaded by ${who}`, id.offset, votersOf(voters))
  }

  /**
   * Checks that a voter set equals the last one committed before the given end offset. Passes if no voter set was
   * committed before it.
   */
  checkVoters(who: string, end: number, voters: VoterSet): void {
    const expected = this.#voters.findLast(({ offset }) => offset < end)?.text
    const text = textOfVoters(voters)
    if (expected === undefined || expected === text) return
    throw new Error(`${who} has voters ${text} at offset ${end}, but the log has ${expected}`)
  }

  #expect(known: Map<number, string>, at: number, text: string, who: string): void {
    const first = known.get(at)
    if (first === undefined) known.set(at, text)
    else if (first !== text) {
      throw new Error(
        `${who} received "${text}" at offset ${at}, but another replica received "${first}"`,
      )
    }
  }
}

function textOf(record: ControlRecord): string {
  return record.kind === 'voters' ? textOfVoters(votersOf(record.message)) : record.kind
}

function textOfVoters(voters: VoterSet): string {
  return voters.map(({ directoryId, id }) => `n${id} (${directoryId})`).join(' ')
}
