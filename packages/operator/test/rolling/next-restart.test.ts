import { failure, success, ZERO_UUID } from '@samsa/base'
import { testUuid } from '@samsa/testkit/by-hand'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import { expect, test } from 'vitest'
import type { ClusterHealth } from '../../src/cluster/health.ts'
import { nextRestart, type RollView } from '../../src/cluster/rolling/next-restart.ts'
import type { NodeState, RollNode } from '../../src/cluster/rolling/roll-nodes.ts'

type Traits = Partial<RollNode>

const current: Traits = { reasons: [] }
const emptied: Traits = { reasons: ['DeletePodAndPvc'] }
const broker: Traits = { isController: false }
const controller: Traits = { isBroker: false }
const silence = failure({ message: 'No response.' })

/** Builds test nodes. By default, each is ready, needs a restart and is both broker and controller. */
function nodesOf(...traits: readonly Traits[]): RollNode[] {
  const usual = { isBroker: true, isController: true, state: 'ready', since: '0' } as const
  return traits.map((own, id) => ({
    id,
    podName: `p${id}`,
    ...usual,
    reasons: ['PodHasOldRevision'],
    ...own,
  }))
}

interface Facts {
  readonly isDynamic?: boolean
  /** Controllers that are not voters. */
  readonly voteless?: readonly number[]
  readonly leaderId?: number
  readonly behind?: readonly number[]
  readonly fenced?: readonly number[]
  /** Brokers whose log directory is offline. */
  readonly lost?: readonly number[]
  readonly partitions?: readonly (readonly [replicas: number[], inSync: number[], min: number])[]
}

function healthOf(nodes: readonly RollNode[], facts: Facts): ClusterHealth {
  const { leaderId = 0, behind = [], fenced = [], partitions = [] } = facts
  const voters = nodes
    .filter(({ id, isController }) => isController && facts.voteless?.includes(id) !== true)
    .map(({ id }) => ({
      replicaId: id,
      directoryId: facts.isDynamic === true ? testUuid(id + 1) : ZERO_UUID,
      logEndOffset: 1,
      lastFetchTimestamp: 9000,
      lastCaughtUpTimestamp: behind.includes(id) ? 7000 : 9000,
    }))
  return {
    quorum: { leaderId, leaderEpoch: 1, highWatermark: 1, voters, observers: [] },
    unfenced: new Set(nodes.map(({ id }) => id).filter((id) => !fenced.includes(id))),
    partitions: partitions.map(([replicas, inSyncReplicas, inSyncMin], partition) => ({
      topic: 'orders',
      partition,
      leaderId: inSyncReplicas[0] ?? -1,
      leaderEpoch: 0,
      replicas,
      inSyncReplicas,
      offlineReplicas: replicas.filter((id) => fenced.includes(id) || facts.lost?.includes(id)),
      inSyncMin,
    })),
  }
}

/**
 * Returns the rolling restart's next decision as text: the name of the pod to restart, the reason for waiting, or
 * `none`.
 */
function decide(nodes: readonly RollNode[], health: RollView['health']): string {
  const view = { nodes, health: undefined, voterLagMsMax: 2000 }
  const first = nextRestart(view)
  const step = first.kind === 'ask' ? nextRestart({ ...view, health }) : first
  if (step.kind === 'restart') return step.node.podName
  return step.kind === 'wait' ? step.message : step.kind
}

const tight: Facts = { partitions: [[[0, 1, 2], [0, 1], 2]] }
const young: Traits = { ...current, since: '1' }

test.each<[string, Traits[], Facts, string | RegExp]>([
  ['followers restart before the quorum leader', [{}, {}, {}], {}, 'p1'],
  ['the quorum leader restarts before brokers', [{}, current, current, broker], {}, 'p0'],
  [
    'nothing restarts while a pod is being deleted',
    [{ state: 'down' }, { state: 'changing' }],
    {},
    'none',
  ],
  ['a bad change breaks only one pod', [{}, { ...current, state: 'down' }, {}], {}, 'none'],
  ['a stuck pod restarts first', [{}, {}, {}, { ...broker, state: 'down' }], {}, 'p3'],
  [
    'a node in log recovery is not restarted',
    [{}, {}, { state: 'recovering' }],
    {},
    /p2.*recovering/,
  ],
  [
    'a partition at min.insync.replicas is named',
    [{}, {}, current],
    tight,
    /p1.*orders-0.*replicas=2/,
  ],
  ['an out-of-sync broker restarts before a blocked one', [{}, {}, {}], tight, 'p2'],
  [
    'an unready broker that is still in sync is needed',
    [{}, { state: 'unready' }, current],
    tight,
    /p1.*orders-0/,
  ],
  [
    'a partition with no more replicas than min.insync.replicas never blocks',
    [{}, {}, {}],
    { partitions: [[[0, 1], [0, 1], 2]] },
    'p1',
  ],
  ['a lagging voter is named', [{}, {}, current], { behind: [2] }, /p1.*caught up: 2/],
  ['with two voters, the other one is enough', [{}, {}], {}, 'p1'],
  [
    'two voters are not restarted until a third controller is a voter',
    [{}, {}, current],
    { voteless: [2] },
    /2 becomes a voter/,
  ],
  ['one of two static voters may be emptied', [current, emptied], {}, 'p1'],
  [
    'one of two dynamic voters may not',
    [current, emptied],
    { isDynamic: true },
    /cannot rejoin as a voter/,
  ],
  ['the only voter may restart', [{}], {}, 'p0'],
  [
    'the last broker has to be unfenced',
    [{}, young, {}],
    { fenced: [1] },
    /broker 1 is still fenced/,
  ],
  [
    'the last broker has to be in sync',
    [{}, {}, young],
    { partitions: [[[0, 1, 2], [0, 1], 1]] },
    /broker 2 is not in the ISR/,
  ],
  ['the only voter keeps its volumes', [emptied, { ...broker, ...current }], {}, /only copy/],
  [
    'the last replica in sync keeps its volumes',
    [current, emptied, current],
    { partitions: [[[0, 1], [1], 2]] },
    /only in-sync replica/,
  ],
])('%s', (_, traits, facts, expected) => {
  const nodes = nodesOf(...traits)
  expect(decide(nodes, success(healthOf(nodes, facts)))).toMatch(expected)
})

test.each<[string, Traits[], string | RegExp]>([
  ['no ready node restarts', [{}, {}, {}], /p0 cannot be restarted yet.*No response/],
  [
    'a cluster that has never been up is corrected',
    [{ ...current, state: 'unready' }, { state: 'unready' }],
    'p1',
  ],
  [
    'controllers restart while no broker is ready',
    [controller, { ...broker, ...current, state: 'down' }],
    'p0',
  ],
  [
    'no volume is deleted',
    [current, current, { ...emptied, state: 'down' }],
    /p2 cannot be restarted yet/,
  ],
])('without a response from the cluster, %s', (_, traits, expected) => {
  expect(decide(nodesOf(...traits), silence)).toMatch(expected)
})

test('nodes whose old certificates block the operator restart without a response from the cluster', () => {
  const nodes = nodesOf({ ...current, state: 'unready' }, { reasons: ['KafkaCertificatesChanged'] })
  expect(decide(nodes, failure({ message: '', isLockedOut: true }))).toBe('p1')
  expect(decide(nodes, silence)).toBe('none')
})

function randomCluster(random: SeededRandom): {
  nodes: RollNode[]
  facts: Required<Omit<Facts, 'isDynamic' | 'voteless' | 'lost'>>
} {
  const some = (ids: number[], share: number): number[] =>
    ids.filter(() => random.fraction() < share)
  const voters = 1 + random.integer(5)
  const states: NodeState[] = ['changing', 'down', 'recovering', 'unready']
  const traits = Array.from({ length: voters + random.integer(4) }, (_, id): Traits => ({
    isController: id < voters,
    isBroker: id >= voters || id % 2 === 0,
    state: states[random.integer(30)] ?? 'ready',
    since: String(random.integer(4)),
    ...(random.integer(4) === 0 && current),
  }))
  const nodes = nodesOf(...traits)
  const brokers = nodes.filter(({ isBroker }) => isBroker).map(({ id }) => id)
  const partitions = [1, 2, 3].map((min) => {
    const replicas = some(brokers, 0.8)
    return [replicas, some(replicas, 0.8), min] as const
  })
  const leaderId = random.integer(voters)
  const behind = some(
    nodes.map(({ id }) => id),
    0.2,
  ).filter((id) => id !== leaderId)
  return { nodes, facts: { leaderId, behind, fenced: [], partitions } }
}

test("in 2,000 random clusters, no restart breaks the quorum's majority or min.insync.replicas", () => {
  const faults: number[] = []
  let restarts = 0
  for (let seed = 1; seed <= 2000; seed++) {
    const { nodes, facts } = randomCluster(new SeededRandom(seed))
    const decided = decide(nodes, success(healthOf(nodes, facts)))
    const node = nodes.find(({ podName }) => podName === decided)
    if (node === undefined) continue
    restarts++
    const voters = nodes.filter(({ isController }) => isController)
    const left = voters.filter(({ id }) => id !== node.id && !facts.behind.includes(id))
    const isHarmful =
      (node.isController && voters.length > 2 && left.length * 2 <= voters.length) ||
      facts.partitions.some(
        ([all, inSync, min]) =>
          all.length > min && inSync.includes(node.id) && inSync.length <= min,
      )
    const isFaulty =
      node.reasons.length === 0 ||
      node.state === 'recovering' ||
      nodes.some(({ state }) => state === 'changing') ||
      (node.state === 'ready' && nodes.some(({ state }) => state !== 'ready')) ||
      (node.state !== 'down' && isHarmful)
    if (isFaulty) faults.push(seed)
  }
  expect(faults).toEqual([])
  expect(restarts).toBeGreaterThan(500)
})

test('in 200 random clusters that recover, each node restarts once, and the leader is the last voter', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const { nodes: drawn, facts } = randomCluster(new SeededRandom(seed))
    const partitions = facts.partitions.map(([all, , min]) => [all, all, min] as const)
    const health = success(healthOf(drawn, { leaderId: facts.leaderId, partitions }))
    let nodes = drawn.map((node): RollNode => ({ ...node, state: 'ready' }))
    const due = nodes.filter(({ reasons }) => reasons.length > 0)
    const order = due.map(() => {
      const pod = decide(nodes, health)
      nodes = nodes.map((node) => (node.podName === pod ? { ...node, ...current } : node))
      return pod
    })
    const rank = ({ id, isController }: RollNode): number =>
      isController ? Number(id === facts.leaderId) : 2
    const sorted = due.toSorted((one, other) => rank(one) - rank(other))
    expect(order, `seed ${seed}`).toEqual(sorted.map(({ podName }) => podName))
  }
})

const leaderless: Facts = { partitions: [[[1, 2], [], 1]] }
const steady = { ...controller, ...current }

test.for<[string, Traits, Facts, string]>([
  ['is restarted', {}, { lost: [2] }, 'p1'],
  ['keeps its volumes', emptied, { lost: [2] }, 'its most complete log'],
  [
    'keeps its volumes while down',
    { ...emptied, state: 'down' },
    { fenced: [1] },
    'its most complete log',
  ],
  ['loses a volume that is lost already', emptied, { lost: [1] }, 'p1'],
  [
    'loses its volumes if no replica is online',
    { ...emptied, state: 'down' },
    { fenced: [1, 2] },
    'p1',
  ],
])('a broker with a replica of an offline partition %s', ([, traits, facts, expected]) => {
  const nodes = nodesOf(steady, { ...broker, ...traits }, { ...broker, ...current })
  const decision = decide(nodes, success(healthOf(nodes, { ...leaderless, ...facts })))
  expect(decision).toEqual(expected === 'p1' ? expected : expect.stringContaining(expected))
})

test('an unready broker is restarted although it is the last in the ISR of an offline partition', () => {
  const nodes = nodesOf(steady, { ...broker, state: 'unready' }, { ...broker, ...current })
  const health = healthOf(nodes, { fenced: [1], partitions: [[[1, 2], [1], 1]] })
  const partitions = health.partitions.map((partition) => ({ ...partition, leaderId: -1 }))
  expect(decide(nodes, success({ ...health, partitions }))).toBe('p1')
})
