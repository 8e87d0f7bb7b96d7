import { crashModes } from '@samsa/testkit'
import { pickNodes } from './heal.ts'
import {
  limitLeadersToOneFollower,
  FAULTS_MS,
  killAll,
  killInVoterChange,
  loseFollower,
  changeAddressesOneByOne,
  replaceDisks,
  stallTogether,
  stopOneByOne,
  toLeaders,
} from './scenario-steps.ts'
import type { QuorumWorld, QuorumWorldOptions } from './quorum-world.ts'
import { addVoter, removeVoter } from './voter-changes.ts'

type WorldOptions = Omit<QuorumWorldOptions, 'seed' | 'settings'>

/** A test scenario: the events to apply to a simulated KRaft quorum, in addition to the random faults. */
export interface Scenario {
  readonly name: string
  readonly options: (seed: number) => WorldOptions
  /** Schedules the scenario's events, once all nodes have started. They run alongside the random faults. */
  readonly play: (world: QuorumWorld) => void
  /** False for scenarios that must run without random faults. */
  readonly hasSwarm?: boolean
}

const three = (): WorldOptions => ({ voters: 3 })
const oddVoters = (seed: number): WorldOptions => ({
  voters: 3 + 2 * (seed % 2),
  observers: seed % 3,
  kraftVersion: ((seed >> 1) % 2) as 0 | 1,
})
const withSnapshots = (seed: number): WorldOptions => ({
  ...oddVoters(seed),
  snapshotRecords: 10,
})

export const scenarios: readonly Scenario[] = [
  { name: 'first-election', options: oddVoters, play: () => {} },
  {
    name: 'leader-killed',
    options: oddVoters,
    play: (world) => toLeaders(world, 5000, (leader) => world.restart(leader, 'process', 3000)),
  },
  {
    name: 'leader-frozen',
    options: three,
    // Freeze the KRaft leader for 1 to 60 seconds (log-uniform), so that it sometimes resumes long after it was
    // replaced.
    play: (world) =>
      toLeaders(world, 7000, ({ host }) => host.freeze(1000 * 60 ** world.random.fraction())),
  },
  {
    name: 'all-killed',
    options: oddVoters,
    play: (world) => world.after(6000, () => world.duringBurst(() => killAll(world))),
  },
  {
    name: 'split-before-start',
    options: oddVoters,
    play: (world) => {
      const { firstVoters, random, simulation } = world
      const minority = pickNodes(firstVoters, Math.ceil(firstVoters.length / 2) - 1, random)
      simulation.network.newCuts().split(minority.map(({ name }) => name))
    },
  },
  {
    name: 'split-after-start',
    options: oddVoters,
    play: (world) => {
      const { firstVoters, random, simulation } = world
      const cuts = simulation.network.newCuts()
      toLeaders(world, 6000, (leader) => {
        cuts.heal()
        // Split the network so that the KRaft leader's side is as large as possible while still a minority.
        const others = firstVoters.filter((node) => node !== leader)
        const friends = pickNodes(others, Math.ceil(firstVoters.length / 2) - 2, random)
        cuts.split([leader, ...friends].map(({ name }) => name))
      })
    },
  },
  {
    name: 'one-way-links',
    options: three,
    play: (world) => {
      const cuts = world.simulation.network.newCuts()
      world.every(1500, FAULTS_MS, () => {
        if (world.random.chance(0.5)) cuts.heal()
        cuts.cut(world.random.pick(world.nodes).name, world.random.pick(world.nodes).name)
      })
    },
  },
  {
    name: 'power-cuts',
    options: withSnapshots,
    play: (world) =>
      world.every(4000, FAULTS_MS, () => {
        const { leader, nodes, random } = world
        const node = random.chance(0.5) && leader !== undefined ? leader : random.pick(nodes)
        world.restart(node, random.pick(crashModes), 2000)
      }),
  },
  {
    name: 'voters-change',
    options: (seed) => ({
      voters: 3,
      observers: 2,
      kraftVersion: 1,
      snapshotRecords: seed % 2 ? 10 : 0,
    }),
    play: (world) =>
      world.every(1500, FAULTS_MS, () => {
        const node = world.random.pick(world.nodes)
        if (world.random.chance(0.6)) addVoter(world, node)
        else removeVoter(world, node)
        // Take a snapshot shortly afterwards, so that some snapshots are written before the voter change is
        // committed.
        const other = world.random.pick(world.nodes)
        world.after(world.random.fraction() * 20, () => other.takeSnapshot())
      }),
  },
  {
    name: 'leader-killed-in-voter-change',
    options: () => ({ voters: 3, observers: 2, kraftVersion: 1 }),
    play: (world) => toLeaders(world, 4000, (leader) => killInVoterChange(world, leader)),
  },
  {
    name: 'disk-replaced',
    options: () => ({
      voters: 3,
      observers: 1,
      kraftVersion: 1,
      isJoining: true,
      snapshotRecords: 10,
    }),
    play: (world) =>
      world.after(9000, () => {
        const node = world.random.pick(world.nodes)
        if (node.host.state !== 'running') return
        // Do not replace this voter's disk while another voter has never caught up. Neither of them could vote, so
        // the KRaft quorum would lose its majority. See "New disks" in docs/internals/quorum.md.
        const hasNeverCaughtUp = ({ host }: typeof node): boolean =>
          host.volume.filePaths().some((path) => path.endsWith('/new-log'))
        if (world.nodes.some((other) => other !== node && hasNeverCaughtUp(other))) return
        world.kill(node, 'process')
        world.wipe(node, 1)
        world.after(1000, () => world.start(node))
      }),
  },
  {
    name: 'static-disks-replaced',
    options: (seed) => ({ voters: 2 + (seed % 4), snapshotRecords: seed % 2 ? 10 : 0 }),
    play: (world) => replaceDisks(world),
  },
  {
    name: 'snapshot-fetched',
    options: withSnapshots,
    play: (world) => {
      const cuts = world.simulation.network.newCuts()
      world.every(8000, FAULTS_MS, () => {
        // Keep the node down long enough for the other nodes to delete the part of the metadata log that it needs
        // to catch up.
        const node = world.random.pick(world.nodes)
        if (world.random.chance(0.5)) return world.restart(node, 'process', 7000)
        cuts.isolate(node.name)
        world.after(7000, () => cuts.heal())
      })
      world.every(300, FAULTS_MS, () => world.random.pick(world.nodes).takeSnapshot())
    },
  },
  {
    name: 'rolling-restart',
    options: oddVoters,
    play: (world) =>
      world.nodes.forEach((node, index) => {
        world.after(4000 + index * 3000, () => world.restart(node, 'process', 500))
      }),
  },
  {
    name: 'rolling-upgrade',
    options: oddVoters,
    hasSwarm: false,
    play: (world) => stopOneByOne(world),
  },
  {
    name: 'addresses-change',
    options: () => ({ voters: 3, observers: 1, kraftVersion: 1 }),
    // This scenario has no random faults, because a node that misses all address changes could not find any other
    // node.
    hasSwarm: false,
    play: (world) => changeAddressesOneByOne(world),
  },
  {
    name: 'leaders-killed-in-a-row',
    options: () => ({ voters: 5 }),
    play: (world) =>
      toLeaders(world, 1500, (leader) => world.restart(leader, 'dropUnsynced', 4000)),
  },
  {
    name: 'leaders-with-one-friend',
    options: () => ({ voters: 5 }),
    play: (world) => limitLeadersToOneFollower(world),
  },
  {
    name: 'even-numbers',
    options: (seed) => ({ voters: 2 + 2 * (seed % 2), kraftVersion: ((seed >> 1) % 2) as 0 | 1 }),
    play: (world) => toLeaders(world, 8000, (leader) => world.restart(leader, 'process', 1000)),
  },
  {
    name: 'everybody-stalls',
    options: three,
    hasSwarm: false,
    play: (world) => stallTogether(world),
  },
  {
    name: 'lost-follower-returns',
    options: three,
    hasSwarm: false,
    play: (world) => loseFollower(world),
  },
]
