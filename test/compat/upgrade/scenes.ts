import { randomBytes } from 'node:crypto'
import { valueOf } from '@samsa/client'
import { RecordedConsumer, recordOffsets } from '../../chaos/cluster/kafkajs-clients.ts'
import { RecordedLoad } from '../../chaos/cluster/recorded-load.ts'
import { eventually } from '../../support/eventually.ts'
import type { EarlierRelease } from './earlier-release.ts'
import { type MixedReleases, nodeIds } from './mixed-releases.ts'

export type Scene = (
  nodes: MixedReleases,
  earlier: EarlierRelease,
  say: (line: string) => void,
) => Promise<void>

const TOPIC = 'orders'
const GROUP = 'billing'
const PARTITIONS = 3
const TODAY = 'bundle'

const newCluster = (): readonly string[] => [
  '--format',
  `--cluster-id=${randomBytes(16).toString('base64url')}`,
]

/** Upgrades a single node of the earlier release, grows it into a three-node cluster, and restarts each node. */
export const growAlone: Scene = async (nodes, earlier, say) => {
  const { admin } = nodes
  const { host, port } = nodes.controllerOf(1)
  const properties = [
    `controller.quorum.bootstrap.servers=${host}:${port}`,
    'offsets.topic.replication.factor=1',
  ]
  const format = newCluster()
  await nodes.start(1, { program: earlier, properties, words: format })
  await underLoad(nodes, 1, say, async (step) => {
    const today = { program: TODAY, properties, words: [] } as const
    await step('node 1 is upgraded', () => nodes.start(1, today))
    for (const id of nodeIds.slice(1)) {
      await step(`node ${id} joins and becomes a voter`, async () => {
        await nodes.start(id, { ...today, words: [...format, '--no-initial-controllers'] })
        const { observers } = await admin.describeQuorum()
        const observer = observers.find(({ replicaId }) => replicaId === id)!
        const listeners = [{ name: 'CONTROLLER', ...nodes.controllerOf(id) }]
        await admin.addRaftVoter({ ...observer, listeners })
      })
    }
    await step('all partitions get three replicas', async () => {
      const moves = (await admin.listTopics()).flatMap(({ name, partitions }) =>
        partitions.map(({ partition }) => ({ topic: name, partition, replicas: nodeIds })),
      )
      for (const outcome of await admin.alterPartitionReassignments(moves)) valueOf(outcome)
      const hasEnded = async (): Promise<true | undefined> =>
        (await admin.listPartitionReassignments()).length === 0 || undefined
      await eventually('the reassignments complete', hasEnded)
    })
    for (const id of nodeIds) await step(`node ${id} is restarted`, () => nodes.start(id, today))
  })
}

/** Upgrades three nodes of the earlier release one at a time, rolls them back, and upgrades them again. */
export const rollThree: Scene = async (nodes, earlier, say) => {
  const voters = nodeIds.map((id) => {
    const { host, port } = nodes.controllerOf(id)
    return `${id}@${host}:${port}`
  })
  const properties = [`controller.quorum.voters=${voters.join(',')}`, 'min.insync.replicas=2']
  const words = newCluster()
  await Promise.all(nodeIds.map((id) => nodes.start(id, { program: earlier, properties, words })))
  await underLoad(nodes, nodeIds.length, say, async (step) => {
    for (const program of [TODAY, earlier, TODAY] as const) {
      for (const id of nodeIds) {
        const what = `node ${id} is ${program === TODAY ? 'upgraded' : 'rolled back'}`
        await step(what, () => nodes.start(id, { program, properties, words: [] }))
      }
    }
  })
}

type Step = (what: string, work: () => Promise<void>) => Promise<void>

/** Runs the steps with a producer and a consumer group, and waits for producer progress before and after each step. */
async function underLoad(
  nodes: MixedReleases,
  replicationFactor: number,
  say: (line: string) => void,
  story: (step: Step) => Promise<void>,
): Promise<void> {
  const { admin, bootstrap, folder } = nodes
  await nodes.whole()
  await admin.createTopic({ name: TOPIC, partitions: PARTITIONS, replicationFactor })
  const load = await RecordedLoad.start({ folder, bootstrap, topic: TOPIC, partitions: PARTITIONS })
  const consumer = new RecordedConsumer(load.kafka, load.recorder('consumer'), GROUP, TOPIC)
  const witness = load.recorder('witness')
  await consumer.start()
  const settle = async (): Promise<void> => {
    await nodes.whole()
    await load.progress()
    await recordOffsets(load.kafka, witness, GROUP, TOPIC, PARTITIONS)
  }
  await settle()
  await story(async (what, work) => {
    await work()
    await settle()
    say(what)
  })
  await Promise.all([load.stop(), consumer.stop()])
  say(await load.judge())
  say(`${await nodes.equalReplicas()} partitions are byte-identical on all nodes`)
  const errors = await nodes.errors()
  if (errors.length > 0) throw new Error(`nodes have logged errors:\n${errors.join('\n')}`)
}
