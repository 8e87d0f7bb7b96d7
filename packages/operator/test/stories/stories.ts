/** A test scenario: a change that a user makes to a cluster of three combined nodes. */
import { claimKind, secretKind } from '../../src/kube/kinds.ts'
import { caCertSecretName, caKeySecretName } from '../../src/model/names.ts'
import { kafkaKind, nodePoolKind, podSetKind } from '../../src/resources/kinds.ts'
import { annotation } from '../../src/resources/labels.ts'
import type { Storage } from '../../src/resources/shared.ts'
import { kafkaOf, poolOf } from '../support/resources.ts'
import { brokerPods, CLUSTER, clusterPods, type ConfigKind, named, type Stage } from './stage.ts'

export interface Story {
  readonly name: string
  /** The test scenario that must run before this one. */
  readonly after?: Story
  /** How many times the test scenario is expected to restart each of the first three Kafka nodes. */
  readonly restarts: number
  /** How many times the test scenario is expected to restart any Kafka nodes beyond the first three, by pod name. */
  readonly otherRestarts?: Readonly<Record<string, number>>
  begin(stage: Stage): Promise<unknown>
  /**
   * Whether the scenario's change has taken effect. Readiness alone does not show this, because the cluster is also
   * ready before the operator notices the change. Called only while the cluster is ready.
   */
  isOver(stage: Stage): Promise<boolean>
}

export const FIRST_POOL = 'dual-role'
const storage = { type: 'persistent-claim', size: '1Gi', deleteClaim: true } as const

const hasBrokers = async (stage: Stage, count: number): Promise<boolean> =>
  (await brokerPods(stage)).length === count

export const creation: Story = {
  name: 'a cluster is created',
  restarts: 0,
  async begin({ api, namespace }) {
    await api.create(nodePoolKind, poolOf(FIRST_POOL, { storage }, { namespace }))
    const config = { 'default.replication.factor': 3, 'min.insync.replicas': 2 }
    const spec = { kafka: { config }, entityOperator: { topicOperator: {}, userOperator: {} } }
    const kafka = kafkaOf(spec)
    await api.create(kafkaKind, { ...kafka, metadata: { name: CLUSTER, namespace } })
  },
  isOver: (stage) => hasBrokers(stage, 3),
}

function configChange(kind: ConfigKind, key: string, value: string): Story {
  const patch = { spec: { kafka: { config: { [key]: value } } } }
  return {
    name: `a ${kind} config is changed`,
    after: creation,
    restarts: kind === 'static' ? 1 : 0,
    begin: (stage) => stage.api.patch(kafkaKind, named(stage, CLUSTER), patch),
    async isOver(stage) {
      const values = await stage.valuesOf(await brokerPods(stage), key, kind)
      return values.every((live) => live === value)
    },
  }
}

export const dynamicConfig: Story = configChange('dynamic', 'message.max.bytes', '2000000')

export const staticConfig: Story = configChange('static', 'auto.create.topics.enable', 'false')

const firstSet = `${CLUSTER}-${FIRST_POOL}`

const manualRoll: Story = {
  name: 'a manual rolling update is requested',
  after: creation,
  restarts: 1,
  begin: (stage) =>
    stage.api.patch(podSetKind, named(stage, firstSet), request(annotation.manualRollingUpdate)),
  async isOver(stage) {
    const set = await stage.api.get(podSetKind, named(stage, firstSet))
    return [set!, ...(await clusterPods(stage))].every(
      ({ metadata }) => metadata.annotations?.[annotation.manualRollingUpdate] !== 'true',
    )
  },
}

export const scaleUp: Story = {
  name: 'two brokers are added',
  after: creation,
  restarts: 0,
  begin: ({ api, namespace }) =>
    api.create(
      nodePoolKind,
      poolOf('brokers', { replicas: 2, roles: ['broker'], storage }, { namespace }),
    ),
  isOver: (stage) => hasBrokers(stage, 5),
}

export const scaleDown: Story = {
  name: 'two brokers are removed',
  after: scaleUp,
  restarts: 0,
  begin: (stage) =>
    stage.api.patch(nodePoolKind, named(stage, 'brokers'), { spec: { replicas: 0 } }),
  isOver: (stage) => hasBrokers(stage, 3),
}

export const keyReplacement: Story = {
  name: 'the cluster CA key is replaced',
  after: creation,
  restarts: 3,
  begin(stage) {
    const name = named(stage, caKeySecretName(CLUSTER, 'cluster'))
    return stage.api.patch(secretKind, name, request(annotation.forceReplace))
  },
  async isOver(stage) {
    const name = named(stage, caCertSecretName(CLUSTER, 'cluster'))
    const files = Object.keys((await stage.api.get(secretKind, name))?.data ?? {})
    const marks = (await clusterPods(stage)).map(({ metadata }) => metadata.annotations ?? {})
    return (
      files.filter((file) => file.endsWith('.crt')).length === 1 &&
      marks.every((mark) => Number(mark[annotation.clusterCaKeyGeneration]) > 0) &&
      new Set(marks.map((mark) => mark[annotation.trustHash])).size === 1
    )
  },
}

/**
 * The ID of the two-volume broker that the `diskPool` scenario adds. The test environment may put a partition on
 * its second volume.
 */
export const DISK_BROKER = 10
const DISK_POOL = 'disks'

const jbod = (...ids: number[]): Storage => ({
  type: 'jbod',
  volumes: ids.map((id) => ({ ...storage, id })),
})

export const diskPool: Story = {
  name: 'a broker with two volumes is added',
  after: creation,
  restarts: 0,
  begin({ api, namespace }) {
    const annotations = { [annotation.nextNodeIds]: `[${DISK_BROKER}]` }
    const spec = { replicas: 1, roles: ['broker'], storage: jbod(0, 1) } as const
    return api.create(nodePoolKind, poolOf(DISK_POOL, spec, { namespace, annotations }))
  },
  isOver: (stage) => hasBrokers(stage, 4),
}

export const volumeRemoval: Story = {
  name: 'a volume with a replica is removed',
  after: diskPool,
  restarts: 0,
  otherRestarts: { [`${CLUSTER}-${DISK_POOL}-${DISK_BROKER}`]: 1 },
  begin: (stage) =>
    stage.api.patch(nodePoolKind, named(stage, DISK_POOL), { spec: { storage: jbod(0) } }),
  async isOver(stage) {
    const name = named(stage, `data-1-${CLUSTER}-${DISK_POOL}-${DISK_BROKER}`)
    return (await stage.api.get(claimKind, name)) === undefined
  },
}

export const poolRemoval: Story = {
  name: 'a pool whose broker has a partition is deleted',
  after: volumeRemoval,
  restarts: 0,
  begin: (stage) => stage.api.delete(nodePoolKind, named(stage, DISK_POOL)),
  isOver: async (stage) =>
    (await stage.api.get(podSetKind, named(stage, `${CLUSTER}-${DISK_POOL}`))) === undefined,
}

export const moreControllers: Story = {
  name: 'three controllers become five',
  after: creation,
  restarts: 0,
  begin: (stage) =>
    stage.api.patch(nodePoolKind, named(stage, FIRST_POOL), { spec: { replicas: 5 } }),
  isOver: (stage) => hasBrokers(stage, 5),
}

/**
 * A test scenario that scales down from five controllers to three. It removes nodes 0 and 1, so it must run after
 * all scenarios that restart them.
 */
export const fewerControllers: Story = {
  name: 'five controllers become three',
  after: moreControllers,
  restarts: 0,
  begin: (stage) =>
    stage.api.patch(nodePoolKind, named(stage, FIRST_POOL), {
      metadata: { annotations: { [annotation.removeNodeIds]: '[0-1]' } },
      spec: { replicas: 3 },
    }),
  isOver: (stage) => hasBrokers(stage, 3),
}

/** All test scenarios, ordered so that they can run one after another on the same cluster. */
export const stories: readonly Story[] = [
  creation,
  dynamicConfig,
  staticConfig,
  manualRoll,
  scaleUp,
  scaleDown,
  keyReplacement,
  diskPool,
  volumeRemoval,
  poolRemoval,
  moreControllers,
  fewerControllers,
]

function request(name: string): { metadata: object } {
  return { metadata: { annotations: { [name]: 'true' } } }
}
