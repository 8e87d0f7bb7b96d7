import { happenOnce, recover } from './aftermath.ts'
import { Faults, ratesOf } from './faults.ts'
import { MemoryQuorum } from './memory-quorum.ts'

const FAULTS_MS = 30_000

/**
 * Runs one simulated quorum under random faults, then ends the faults and checks that new records are committed on
 * all replicas.
 */
export function survive(seed: number, onTrace?: MemoryQuorum['onTrace']): MemoryQuorum {
  const kraftVersion = Math.floor(seed / 6) % 2
  const quorum = new MemoryQuorum({
    seed,
    voters: (seed % 6) + 1,
    observers: seed % 4,
    kraftVersion,
  })
  quorum.onTrace = onTrace
  const { random } = quorum
  const isJoining = kraftVersion === 1 && random.chance(0.5)
  for (const replica of quorum.replicas) replica.config = { ...replica.config, isJoining }
  const drawn = ratesOf(random)
  // In this simulation, a run that starts with static voters either loses disks or upgrades to `kraft.version` 1.
  // It never does both, because the upgrade could record the directory ID of a lost disk in the voter set.
  const isStatic = kraftVersion === 0 && random.chance(0.5)
  const rates = isStatic
    ? { ...drawn, changeVoters: 0 }
    : { ...drawn, wipe: kraftVersion === 0 ? 0 : drawn.wipe }
  quorum.lossChance = random.chance(0.5) ? 0 : random.fraction() * 0.2
  quorum.messageMsMax = random.chance(0.5) ? 5 : 200
  quorum.diskMsMax = random.chance(0.5) ? 5 : 300
  quorum.startAll()
  quorum.run(random.fraction() * 3000)
  const faults = new Faults(quorum, rates)
  for (const untilMs = quorum.nowMs() + FAULTS_MS; quorum.nowMs() < untilMs;) {
    faults.strike()
    quorum.run(50)
  }
  faults.heal()
  recover(quorum)
  happenOnce(quorum)
  return quorum
}
