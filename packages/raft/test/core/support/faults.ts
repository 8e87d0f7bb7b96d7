import type { Prng } from '@samsa/testkit'
import { latestVoters, type VoterSet } from '../../../src/core/index.ts'
import { configOf, unvoiced } from './memory-config.ts'
import type { MemoryQuorum } from './memory-quorum.ts'
import type { MemoryReplica } from './memory-replica.ts'
import { hasVote, isMajority, isMeant } from './voting.ts'

/** Expected occurrences per second of each event, for the whole quorum. */
export interface Rates {
  readonly append: number
  readonly changeVoters: number
  readonly cutPath: number
  readonly freeze: number
  readonly heal: number
  readonly isolate: number
  /** How often the test isolates a new leader before its first record is replicated. */
  readonly isolateNewLeader: number
  readonly kill: number
  readonly powerCut: number
  readonly resign: number
  readonly snapshot: number
  readonly wipe: number
}

/**
 * Picks random fault and operation rates for one simulation run. Some runs lose many messages, some crash often,
 * and some do neither.
 */
export function ratesOf(random: Prng): Rates {
  const rate = (max: number): number => (random.chance(0.4) ? 0 : random.fraction() * max)
  return {
    append: 1 + random.fraction() * 20,
    changeVoters: rate(1),
    cutPath: rate(1),
    freeze: rate(0.3),
    heal: 0.2 + random.fraction() / 2,
    isolate: rate(0.5),
    isolateNewLeader: rate(15),
    kill: rate(0.5),
    powerCut: rate(0.5),
    resign: rate(0.3),
    snapshot: rate(2),
    wipe: rate(0.2),
  }
}

/** Injects faults into a quorum, but only those that Kafka guarantees recovery from. */
export class Faults {
  readonly #quorum: MemoryQuorum
  readonly #rates: Rates
  #disks: number
  #values: number
  #isOver: boolean

  constructor(quorum: MemoryQuorum, rates: Rates) {
    this.#quorum = quorum
    this.#rates = rates
    this.#disks = 0
    this.#values = 0
    this.#isOver = false
  }

  /** Injects the faults and operations of one 50 ms interval. */
  strike(): void {
    const quorum = this.#quorum
    const { random } = quorum
    const happens = (rate: number): boolean => random.chance(rate / 20)
    const rates = this.#rates
    const replica = random.pick(quorum.replicas)
    if (happens(rates.kill)) this.#restart(replica, 1)
    if (happens(rates.powerCut)) this.#restart(replica, random.fraction() * 0.99)
    if (happens(rates.wipe)) this.#wipe(replica)
    if (happens(rates.freeze)) quorum.freeze(replica, 1000 * 60 ** random.fraction())
    if (happens(rates.cutPath)) {
      quorum.cuts.add(`${replica.name}>${random.pick(quorum.replicas).name}`)
    }
    if (happens(rates.isolate)) isolate(quorum, replica)
    // Isolate the leader, preferably at the start of its epoch, so that it keeps writing records that will be
    // truncated.
    const { leader } = quorum
    const { highWatermark, role } = leader?.state ?? {}
    const isNew = role?.name === 'leader' && highWatermark! <= role.epochStartOffset
    const isolateLeader = isNew ? rates.isolateNewLeader : rates.isolate
    if (leader !== undefined && happens(isolateLeader)) isolate(quorum, leader)
    if (happens(rates.heal)) quorum.cuts.clear()
    if (replica.isRunning && !quorum.isFrozen(replica)) {
      if (happens(rates.snapshot)) replica.takeSnapshot(random.chance(0.7), random.integer(3))
      if (happens(rates.resign)) replica.handle({ kind: 'resign' })
    }
    if (happens(rates.changeVoters)) this.#changeVoters()
    if (happens(rates.append)) this.#leader?.append(`value ${this.#values++}`)
  }

  /** Ends all injected faults. */
  heal(): void {
    const quorum = this.#quorum
    this.#isOver = true
    quorum.cuts.clear()
    quorum.lossChance = 0
    quorum.messageMsMax = 5
    quorum.diskMsMax = 5
    for (const replica of quorum.replicas) {
      quorum.thaw(replica)
      quorum.start(replica)
    }
  }

  /** The simulated quorum's leader; undefined if there is none or its process is stalled. */
  get #leader(): MemoryReplica | undefined {
    const { leader } = this.#quorum
    return leader === undefined || this.#quorum.isFrozen(leader) ? undefined : leader
  }

  #restart(replica: MemoryReplica, fractionKept: number): void {
    const quorum = this.#quorum
    if (!replica.isRunning) return
    quorum.stop(replica, fractionKept)
    // Make short downtimes more likely, so that the replica is often back before the others have reacted.
    quorum.after(quorum.random.fraction() ** 4 * 10_000, () => quorum.start(replica))
  }

  /**
   * Wipes a replica's simulated disk, but never two at a time. If the node gets a new directory ID, it is a
   * different replica and must be added as a voter again. With static voters or an unchanged directory ID, the
   * other voters assume that it still has the lost records.
   */
  #wipe(replica: MemoryReplica): void {
    const quorum = this.#quorum
    const { invariants, random, replicas } = quorum
    const { isJoining, self } = replica.config
    const sets = [
      invariants.committedVoters,
      ...replicas.flatMap(({ log }) =>
        log.entries
          .slice(invariants.committedEnd)
          .flatMap(({ voters }) => (voters ? [voters] : [])),
      ),
    ]
    // Wipe no disk while a voter is still catching up after a wipe or its first start, because that voter depends
    // on all other voters to recover. So does one whose whole log is truncated just before a restart.
    const isNeeded = (one: MemoryReplica): boolean =>
      (one.isForgetful || !invariants.hasCommittedStart(one.log)) &&
      sets.some((set) => hasVote(set, one.config.self))
    if (replicas.some(isNeeded)) return
    const isDynamic = replica.formatted.kraftVersion > 0 || replica.formatted === unvoiced
    // A replacement disk is formatted with the static voters. Check whether the log still has those voters, since
    // they can change after an upgrade to `kraft.version` 1.
    const areStatic = sets.every((set) => set === replica.formatted.voters)
    // Before wiping this replica's disk, check that a majority would survive even if the replica were a voter. It
    // may be about to become one, and the other voters would then wait for its lost disk.
    const own = { ...self, endpoints: [], kraftVersionMin: 0, kraftVersionMax: 1 }
    const isLasting = (set: VoterSet): boolean =>
      isMajorityLeft(quorum, isDynamic && !hasVote(set, own) ? [...set, own] : set, replica)
    // Skip a disk wipe that the quorum could not recover from. With static voters, a wiped voter can recover as
    // long as there is another voter, because it knows the other's address.
    if (areStatic ? replica.formatted.voters.length === 1 : !sets.every(isLasting)) return
    if (replica.isRunning) quorum.stop(replica, 0)
    invariants.onWipe(replica)
    const isSame = !isDynamic || random.chance(0.3)
    const disk = isSame ? self : configOf(self.id, ++this.#disks).self
    replica.wipe(
      { ...configOf(self.id), self: disk, bootstrap: replica.config.bootstrap, isJoining },
      isDynamic ? unvoiced : replica.formatted,
    )
    quorum.sometimes.note('a voter loses acknowledged records', isSame)
    quorum.after(random.fraction() * 5000, () => quorum.start(replica))
  }

  /** Injects a fault after a random delay up to the given limit, unless fault injection has ended by then. */
  #soon(ms: number, fault: () => void): void {
    this.#quorum.after(this.#quorum.random.fraction() * ms, () => {
      if (!this.#isOver) fault()
    })
  }

  #changeVoters(): void {
    const quorum = this.#quorum
    const { random, replicas } = quorum
    const leader = this.#leader
    if (leader === undefined) return
    const { kraftVersion, voters } = latestVoters(leader.state.voters)
    if (kraftVersion === 0) return leader.handle({ kind: 'finalizeVoters' })
    const { config, name } = random.pick(replicas)
    const known = voters.find(({ id }) => id === config.self.id)
    const note = (response: { readonly api: string; readonly error?: string }): void =>
      quorum.sometimes.note(
        'a voter change is rejected while another is in progress',
        response.error === 'REQUEST_TIMED_OUT',
      )
    // Sometimes restart the KRaft leader or wipe its disk, in the middle of replicating the voter set change.
    const lose = random.pick([
      () => undefined,
      () => undefined,
      () => this.#restart(leader, 0),
      () => this.#wipe(leader),
    ])
    this.#soon(100, lose)
    if (known === undefined) {
      const terms = { timeoutMs: 5000, ackWhenCommitted: random.chance(0.5) }
      const { endpoints, self: voter } = config
      // Sometimes drop the leader's messages to the new voter, so that it becomes a voter without learning of it.
      const deafen = (): void => void quorum.cuts.add(`${leader.name}>${name}`)
      if (random.chance(0.5)) this.#soon(quorum.messageMsMax * 3, deafen)
      quorum.ask(leader, { api: 'AddRaftVoter', voter, endpoints, ...terms }, note)
      return
    }
    const others = voters.filter((voter) => voter !== known)
    if (!hasVote(voters, config.self) || isMajorityLeft(quorum, others)) {
      quorum.ask(leader, { api: 'RemoveRaftVoter', voter: known }, note)
    }
  }
}

/** Whether a majority of the voters would still have intact disks if the given replica were lost too. */
export function isMajorityLeft(
  { replicas }: MemoryQuorum,
  voters: VoterSet,
  gone?: MemoryReplica,
): boolean {
  const left = voters.filter((voter) =>
    replicas.some(
      (replica) => replica !== gone && !replica.isForgetful && isMeant(voter, replica.config.self),
    ),
  )
  return isMajority(left.length, voters)
}

export function isolate(quorum: MemoryQuorum, { name }: MemoryReplica): void {
  for (const other of quorum.replicas) {
    if (other.name === name) continue
    quorum.cuts.add(`${name}>${other.name}`)
    quorum.cuts.add(`${other.name}>${name}`)
  }
}
