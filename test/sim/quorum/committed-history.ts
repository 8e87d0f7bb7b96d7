import { type CommittedBatch, type ControlRecord, type SnapshotHead, votersOf } from '@samsa/raft'
import type { VoterSet } from '@samsa/raft/core'

/** Voters as of an offset, as text. */
interface VotersFrom {
  readonly offset: number
  readonly text: string
}

/** What was committed, as the first replica to learn of it was told: all others must be told the same. */
export class CommittedHistory {
  readonly #batches: Map<number, string>
  /** State after everything below an offset. */
  readonly #states: Map<number, string>
  /** What leaders said where records would be, by epoch and offset. */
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

  /** Everything below it was told to somebody. */
  get end(): number {
    return this.#end
  }

  /** Of the last record below it. */
  get lastEpoch(): number {
    return this.#lastEpoch
  }

  /** Those that were appended by the test. */
  get records(): number {
    return this.#records
  }

  /** A leader has taken a record and said where it is: whoever waits for it goes by that. */
  promised(epoch: number, offset: number, name: string): void {
    this.#promised.set(`${epoch}/${offset}`, name)
  }

  committed(who: string, batch: CommittedBatch, values: readonly string[]): void {
    const { baseOffset, controlRecords, lastOffset, leaderEpoch, records } = batch
    const names = records.map(({ message }) => (message as { name: string }).name)
    names.forEach((name, index) => {
      const promised = this.#promised.get(`${leaderEpoch}/${baseOffset + index}`)
      if (promised === undefined || promised === name) return
      throw new Error(`${who}: ${name} is where ${promised} was to be, at ${baseOffset + index}`)
    })
    const text = `epoch ${leaderEpoch}: ${[...names, ...controlRecords.map(textOf)].join(' ')}`
    this.#expect(this.#batches, baseOffset, text, who)
    if (records.length + controlRecords.length !== lastOffset - baseOffset + 1) {
      throw new Error(`${who}: the batch at ${baseOffset} has another number of records`)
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
    if (voters !== null) this.haveVoters(`${who}, by its snapshot`, id.offset, votersOf(voters))
  }

  /** Below `end` the log says of nobody else that they vote; anything where it says nothing of voters. */
  haveVoters(who: string, end: number, voters: VoterSet): void {
    const expected = this.#voters.findLast(({ offset }) => offset < end)?.text
    const text = textOfVoters(voters)
    if (expected === undefined || expected === text) return
    throw new Error(`${who} has the voters ${text} at ${end}, and the log has ${expected}`)
  }

  #expect(known: Map<number, string>, at: number, text: string, who: string): void {
    const first = known.get(at)
    if (first === undefined) known.set(at, text)
    else if (first !== text) {
      throw new Error(`${who} is told at offset ${at}: ${text}; another one was told: ${first}`)
    }
  }
}

function textOf(record: ControlRecord): string {
  return record.kind === 'voters' ? textOfVoters(votersOf(record.message)) : record.kind
}

function textOfVoters(voters: VoterSet): string {
  return voters.map(({ directoryId, id }) => `n${id} (${directoryId})`).join(' ')
}
