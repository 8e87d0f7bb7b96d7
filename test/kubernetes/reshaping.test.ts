/** Runs the operator with real Samsa nodes in a simulation and an in-memory API server. Needs no Kubernetes cluster. */
import { valueOf } from '@samsa/client'
import {
  awaitOrder,
  claimKind,
  CLUSTER,
  creation,
  DISK_BROKER,
  diskPool,
  fewerControllers,
  FIRST_POOL,
  kafkaKind,
  kafkaOf,
  moreControllers,
  named,
  nodePoolKind,
  Player,
  podKind,
  poolOf,
  poolRemoval,
  volumeRemoval,
} from '@samsa/operator/test-support'
import { expect, test } from 'vitest'
import { OperatorWorld } from '../sim/operator/operator-world.ts'

const SEED = Number(process.env['SAMSA_KILL_SEED'] ?? 1)

async function votersOf(world: OperatorWorld): Promise<ReadonlyMap<number, string>> {
  const { voters } = await world.withAdmin((admin) => admin.describeQuorum())
  return new Map(voters.map(({ replicaId, directoryId }) => [replicaId, directoryId]))
}

function awaitVoters(world: OperatorWorld, ...ids: number[]): Promise<void> {
  return awaitOrder(world.stage, `the voters are ${ids.join()}`, async () => {
    const voters = await votersOf(world)
    return voters.size === ids.length && ids.every((id) => voters.has(id))
  })
}

async function awaitDynamic(world: OperatorWorld): Promise<void> {
  await awaitOrder(world.stage, 'the quorum is dynamic', async () => {
    const features = await world.withAdmin((admin) => admin.describeFeatures())
    return features.some(({ name, level }) => name === 'kraft.version' && level === 1)
  })
}

async function emptyVolumes({ stage }: OperatorWorld, pod: string): Promise<void> {
  const annotations = { 'strimzi.io/delete-pod-and-pvc': 'true' }
  await stage.api.patch(podKind, named(stage, pod), { metadata: { annotations } })
}

test('under load, three nodes scale to five and then drop the first two, without losing records', () =>
  OperatorWorld.run(SEED, async (world) => {
    const player = new Player(world.stage)
    await player.play(creation)
    const anomalies = await world.anomaliesUnderLoad(async () => {
      expect((await player.play(moreControllers)).restarts).toEqual({})
      await awaitVoters(world, 0, 1, 2, 3, 4)
      expect((await player.play(fewerControllers)).restarts).toEqual({})
      await awaitVoters(world, 2, 3, 4)
    })
    expect(anomalies).toEqual([])
    await world.until('the two removed brokers are unregistered', async () => {
      const { brokers } = await world.withAdmin((admin) =>
        admin.describeCluster({ includesFenced: true }),
      )
      return brokers.length === 3
    })
    expect(world.operator.deaths).not.toEqual([])
  }))

test('a volume and then its broker are drained of sole replicas, and get no new replicas meanwhile', () =>
  OperatorWorld.run(SEED, async (world) => {
    const player = new Player(world.stage)
    await player.play(creation)
    await player.play(diskPool)
    const assignment = Array.from({ length: 24 }, () => [DISK_BROKER])
    await world.withAdmin((admin) => admin.createTopic({ name: 'alone', assignment }))
    const leaders = async (name: string): Promise<number[]> =>
      (await world.withAdmin((admin) => admin.describeTopic(name))).partitions.map(
        (it) => it.leaderId,
      )
    const anomalies = await world.anomaliesUnderLoad(async () => {
      await player.play(volumeRemoval)
      expect(await leaders('alone')).toEqual(assignment.flat())
      await poolRemoval.begin(world.stage)
      await world.until('the broker is cordoned', async () => {
        const topic = { name: 'wide', partitions: 1, replicationFactor: 4 }
        const outcomes = await world.withAdmin((it) =>
          it.createTopics([topic], { validateOnly: true }),
        )
        return !outcomes.get('wide')!.ok
      })
      const { brokers } = await world.withAdmin((admin) => admin.describeCluster())
      expect(brokers).toHaveLength(4)
      await awaitOrder(world.stage, poolRemoval.name, () => poolRemoval.isOver(world.stage))
    })
    expect(anomalies).toEqual([])
    expect(await leaders('alone')).not.toContain(DISK_BROKER)
    await player.play(diskPool)
    await world.until('the next broker with that ID is not cordoned', async () => {
      const query = { type: 'broker', name: `${DISK_BROKER}`, keys: ['cordoned.log.dirs'] } as const
      const [outcome] = await world.withAdmin((admin) => admin.describeConfigs([query]))
      return !valueOf(outcome!)[0]?.value
    })
  }))

test('under load, each voter loses its volume and becomes a voter again with the new one', () =>
  OperatorWorld.run(SEED, async (world) => {
    await new Player(world.stage).play(creation)
    await awaitDynamic(world)
    const before = new Set((await votersOf(world)).values())
    const anomalies = await world.anomaliesUnderLoad(async () => {
      for (const id of [0, 1, 2]) await emptyVolumes(world, `${CLUSTER}-${FIRST_POOL}-${id}`)
      await awaitOrder(world.stage, 'all three voters have new directory IDs', async () => {
        const voters = [...(await votersOf(world)).values()]
        return voters.length === 3 && voters.every((directory) => !before.has(directory))
      })
    })
    expect(anomalies).toEqual([])
  }))

test('the only controller is replaced by three of another pool, and the cluster keeps its topics', () =>
  OperatorWorld.run(SEED, async (world) => {
    const { api, namespace } = world.stage
    await api.create(nodePoolKind, poolOf('a', { replicas: 1, roles: ['controller'] }))
    await api.create(nodePoolKind, poolOf('b', { roles: ['broker'] }))
    await api.create(kafkaKind, { ...kafkaOf(), metadata: { name: CLUSTER, namespace } })
    await awaitOrder(world.stage, 'the cluster is created', async () => true)
    const anomalies = await world.anomaliesUnderLoad(async () => {
      await api.create(nodePoolKind, poolOf('c', { roles: ['controller'] }))
      await api.delete(nodePoolKind, named(world.stage, 'a'))
      await awaitVoters(world, 4, 5, 6)
      // Give the brokers the controller role as well, then delete the controller pool so that they are the only
      // controllers.
      const roles = ['controller', 'broker']
      await api.patch(nodePoolKind, named(world.stage, 'b'), { spec: { roles } })
      await api.delete(nodePoolKind, named(world.stage, 'c'))
      await awaitVoters(world, 1, 2, 3)
    })
    expect(anomalies).toEqual([])
  }))

test('a broker that was down while all controllers were replaced finds the new ones', () =>
  OperatorWorld.run(SEED, async (world) => {
    const { api, namespace } = world.stage
    await api.create(nodePoolKind, poolOf('a', { roles: ['controller'] }))
    await api.create(nodePoolKind, poolOf('b', { roles: ['broker'] }))
    await api.create(kafkaKind, { ...kafkaOf(), metadata: { name: CLUSTER, namespace } })
    await awaitDynamic(world)
    const sleeper = named(world.stage, `${CLUSTER}-b-5`)
    world.nodes.pending.add(sleeper.name)
    await api.delete(podKind, sleeper)
    await api.create(nodePoolKind, poolOf('c', { roles: ['controller'] }))
    await api.delete(nodePoolKind, named(world.stage, 'a'))
    await world.until('the first controllers are gone', async () => {
      const { items } = await api.list(podKind, { namespace })
      return items.every(({ metadata }) => !metadata.name.startsWith(`${CLUSTER}-a-`))
    })
    world.nodes.pending.clear()
    await awaitVoters(world, 6, 7, 8)
    expect((await world.withAdmin((admin) => admin.describeCluster())).brokers).toHaveLength(3)
  }))

test('a single-node cluster whose volume is deleted restarts empty and can grow', () =>
  OperatorWorld.run(SEED, async (world) => {
    const { api, namespace } = world.stage
    await api.create(nodePoolKind, poolOf('a', { replicas: 1 }))
    await api.create(kafkaKind, { ...kafkaOf(), metadata: { name: CLUSTER, namespace } })
    await awaitDynamic(world)
    await world.withAdmin((admin) => admin.createTopic({ name: 'former' }))
    const pod = named(world.stage, `${CLUSTER}-a-0`)
    const { uid } = (await api.get(podKind, pod))!.metadata
    await emptyVolumes(world, pod.name)
    await awaitOrder(world.stage, 'the pod is recreated', async () => {
      return (await api.get(podKind, pod))?.metadata.uid !== uid
    })
    await api.patch(nodePoolKind, named(world.stage, 'a'), { spec: { replicas: 3 } })
    await awaitVoters(world, 0, 1, 2)
    expect(await world.withAdmin((admin) => admin.listTopics())).toEqual([])
  }))

const BROKER_POD = `${CLUSTER}-b-1`

/** Creates a cluster with one controller, one broker and a single-replica topic named `alone`. */
async function createLoneBroker(world: OperatorWorld, broker: Parameters<typeof poolOf>[1] = {}) {
  const { api, namespace } = world.stage
  await api.create(nodePoolKind, poolOf('a', { replicas: 1 }))
  await api.create(nodePoolKind, poolOf('b', { replicas: 1, roles: ['broker'], ...broker }))
  await api.create(kafkaKind, { ...kafkaOf(), metadata: { name: CLUSTER, namespace } })
  await awaitOrder(world.stage, 'the cluster is created', async () => true)
  await world.withAdmin((admin) => admin.createTopic({ name: 'alone', assignment: [[1]] }))
  await awaitLeader(world, 1)
}

function awaitLeader(world: OperatorWorld, leaderId: number): Promise<void> {
  return awaitOrder(world.stage, `the leader is ${leaderId}`, async () => {
    const [topic] = await world.withAdmin((admin) => admin.listTopics())
    return topic?.partitions[0]?.leaderId === leaderId
  })
}

async function warningOf({ stage }: OperatorWorld, reason: string): Promise<string | undefined> {
  const { status } = (await stage.api.get(kafkaKind, named(stage, CLUSTER)))!
  return status?.conditions?.find((condition) => condition.reason === reason)?.message
}

async function isLive(world: OperatorWorld, id: number): Promise<boolean> {
  const { brokers } = await world.withAdmin((admin) => admin.describeCluster())
  return brokers.some(({ nodeId }) => nodeId === id)
}

async function restartBroker({ stage }: OperatorWorld, annotation: string): Promise<void> {
  const pod = named(stage, BROKER_POD)
  const { metadata } = await stage.api.patch(podKind, pod, {
    metadata: { annotations: { [annotation]: 'true' } },
  })
  await awaitOrder(
    stage,
    'the pod is replaced',
    async () => (await stage.api.get(podKind, pod))?.metadata.uid !== metadata.uid,
  )
}

test('single-replica partitions get a leader after delete-pod-and-pvc, but after an unplanned volume loss only with give-up-lost-volumes', () =>
  OperatorWorld.run(SEED, async (world) => {
    const { stage } = world
    await createLoneBroker(world)
    await restartBroker(world, 'strimzi.io/delete-pod-and-pvc')
    await awaitLeader(world, 1)

    await stage.api.delete(claimKind, named(stage, `data-${BROKER_POD}`))
    await stage.api.delete(podKind, named(stage, BROKER_POD))
    const warning = () => warningOf(world, 'LostVolume')
    await awaitOrder(stage, 'the loss is reported', async () => (await warning()) !== undefined)
    await awaitLeader(world, -1)
    expect(await warning()).toMatch(new RegExp(`${BROKER_POD}.*samsa/give-up-lost-volumes=true`))
    // The broker has logged the lost volume as an error. Clear the errors, so that they do not fail the test.
    expect(world.nodes.errors.splice(0)).not.toEqual([])

    await restartBroker(world, 'samsa/give-up-lost-volumes')
    await awaitLeader(world, 1)
    await awaitOrder(stage, 'the warning is gone', async () => (await warning()) === undefined)
  }))

test('single-replica partitions on ephemeral storage get a leader after a restart', () =>
  OperatorWorld.run(SEED, async (world) => {
    await createLoneBroker(world, { storage: { type: 'ephemeral' } })
    await restartBroker(world, 'strimzi.io/manual-rolling-update')
    await expect(awaitLeader(world, 1)).resolves.toBeUndefined()
  }))

test('after an outage of all replicas, a Warning names the broker that a partition is waiting for until it returns', () =>
  OperatorWorld.run(SEED, async (world) => {
    const { stage, nodes } = world
    await createLoneBroker(world, { replicas: 2 })
    await world.withAdmin((admin) => admin.createTopic({ name: 'pair', assignment: [[2, 1]] }))
    // Broker 1 stops last, so it is the only one known to have all records.
    for (const pod of [`${CLUSTER}-b-2`, BROKER_POD]) {
      nodes.pending.add(pod)
      await stage.api.delete(podKind, named(stage, pod))
      const id = Number(pod.at(-1))
      await world.until(`broker ${id} is fenced`, async () => !(await isLive(world, id)))
    }
    nodes.pending.delete(`${CLUSTER}-b-2`)
    await world.until('broker 2 is back', () => isLive(world, 2))
    await world.until('the Warning names broker 1', async () => {
      const message = await warningOf(world, 'OfflinePartitions')
      return (
        message?.includes(`alone-0, pair-0. They are waiting for broker 1 (pod ${BROKER_POD}).`) ===
        true
      )
    })
    nodes.pending.clear()
    await awaitOrder(
      stage,
      'the Warning is gone',
      async () => !(await warningOf(world, 'OfflinePartitions')),
    )
    const { partitions } = await world.withAdmin((admin) => admin.describeTopic('pair'))
    expect(partitions[0]?.leaderId).not.toBe(-1)
  }))
