/** What a user does to a running cluster. No action waits for an earlier one to take effect. */
import {
  claimKind,
  CLUSTER,
  configMapKind,
  connectorKind,
  connectorOf,
  kafkaKind,
  type Kind,
  nodePoolKind,
  podKind,
  podSetKind,
  rebalanceKind,
  secretKind,
  serviceKind,
  topicKind,
} from '@samsa/operator/test-support'
import { named, type User } from './user.ts'

/** Resolves with what was done, or with undefined if the action is not possible now. */
type Action = (user: User) => Promise<string | undefined>

export const THROTTLED = {
  replicationThrottle: 1000,
  concurrentPartitionMovementsPerBroker: 1,
} as const
export const PLAIN = { name: 'plain', port: 9092, type: 'internal', tls: false } as const
/** How long the operator may take to see a change, because a reconciliation in progress can wait for Kafka. */
export const REACTION_MS = 20_000

const OWN = { labels: 'samsa/managed=true,strimzi.io/kind=Kafka' }

export function chooseBalancer(user: User): object {
  const modes = ['add-brokers', 'remove-brokers'].filter(() => user.random.integer(3) > 0)
  return { autoRebalance: modes.map((mode) => ({ mode, template: { name: 'template' } })) }
}

const listOriginals = (user: User, kind: Kind) =>
  user.api.all(kind, OWN).filter(({ metadata }) => !user.backups.has(metadata.uid!))

const listTopicResources = ({ api }: User, name: RegExp) =>
  api
    .all(topicKind)
    .filter(({ metadata }) => name.test(metadata.name) && !metadata.deletionTimestamp)

const scale: Action = async (user) => {
  const replicas = 3 + user.random.integer(3)
  for (const claim of listOriginals(user, claimKind)) user.saved.push([claimKind, claim])
  user.racesRemovals = user.random.integer(2) === 0
  await user.api.patch(nodePoolKind, named('broker'), { spec: { replicas } })
  return `${replicas} brokers`
}

const roll: Action = async (user) => {
  const labels = { round: user.createName('roll') }
  const pool = user.pick(['broker', 'broker', 'controller'])!
  await user.api.patch(nodePoolKind, named(pool), {
    spec: { template: { pod: { metadata: { labels } } } },
  })
  return pool
}

const keepClaims: Action = async (user) => {
  if (user.keepsClaimsSinceMs < Infinity) return undefined
  const storage = { deleteClaim: false, size: user.pick(['10Gi', '1Gi', '10GB']) }
  await user.api.patch(nodePoolKind, named('broker'), { spec: { storage } })
  user.keepsClaimsSinceMs = user.world.nowMs
  return `with size ${storage.size}`
}

const addOpenListener: Action = async ({ api }) => {
  const authentication = {
    type: 'custom',
    listenerConfig: { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' },
  }
  const listeners = [PLAIN, { ...PLAIN, name: 'open', port: 9094, authentication }]
  await api.patch(kafkaKind, named(CLUSTER), { spec: { kafka: { listeners } } })
  return ''
}

export const correctSpecs: Action = async (user) => {
  const { api } = user
  const before = api.writes.length
  const cruiseControl = api.all(kafkaKind)[0]!.spec!.cruiseControl ?? chooseBalancer(user)
  await api.patch(kafkaKind, named(CLUSTER), {
    spec: { cruiseControl, kafka: { listeners: [PLAIN] } },
  })
  await api.patch(nodePoolKind, named('broker'), { spec: { storage: { size: '10Gi' } } })
  return api.writes.length === before ? undefined : ''
}

const changeBalancer: Action = async (user) => {
  const cruiseControl = user.pick([null, chooseBalancer(user)])
  await user.api.patch(kafkaKind, named(CLUSTER), { spec: { cruiseControl } })
  return JSON.stringify(cruiseControl)
}

const recreateKafka: Action = async (user) => {
  if (user.world.nowMs < user.keepsClaimsSinceMs + REACTION_MS) return undefined
  const kafka = user.api.all(kafkaKind)[0]!
  await user.api.delete(kafkaKind, kafka.metadata)
  await user.world.until('the Kafka is applied again', async () => user.random.integer(4) === 0)
  await user.restore(kafkaKind, kafka)
  return ''
}

const rebalance: Action = async (user) => {
  const name = user.createName('rebalance')
  const mode = user.pick([{}, { mode: 'remove-brokers', brokers: [user.random.integer(4)] }])
  await user.create(
    rebalanceKind,
    name,
    { ...THROTTLED, ...mode },
    { 'strimzi.io/rebalance-auto-approval': 'true' },
  )
  return `${name} ${JSON.stringify(mode)}`
}

const interruptRebalance: Action = async (user) => {
  const { api } = user
  const running = api
    .all(rebalanceKind)
    .find(({ status }) => status?.conditions?.[0]?.type === 'Rebalancing')
  if (running === undefined) return undefined
  const { metadata } = running
  const how = user.pick(['stop', 'refresh', 'delete', 'delete without finalizers'])!
  user.saved.push([rebalanceKind, running])
  const changes = how.startsWith('delete')
    ? { ...(how !== 'delete' && { finalizers: null }) }
    : { annotations: { 'strimzi.io/rebalance': how } }
  await Promise.all([
    api.patch(rebalanceKind, metadata, { metadata: changes }),
    how.startsWith('delete') ? api.delete(rebalanceKind, metadata) : Promise.resolve(),
  ])
  return `${how} ${metadata.name}`
}

const createTopic: Action = async (user) => {
  if (user.random.integer(3) === 0) return user.createClientTopic().then(() => 'with a client')
  const name = user.createName('topic')
  await user.create(topicKind, name, {
    topicName: name,
    partitions: 3,
    replicas: 1 + user.random.integer(3),
  })
  return name
}

const changeTopic: Action = async (user) => {
  const topic = user.pick(listTopicResources(user, /^(topic|filled)/))
  if (topic === undefined) return undefined
  const { metadata } = topic
  const spec = user.pick([
    { partitions: topic.spec!.partitions! + 1 },
    { config: { 'retention.ms': 1e9 + user.random.integer(1000) } },
    // Only rebalances and drains move the filled topics, so that the checks know which moves must be throttled.
    ...(metadata.name.startsWith('topic') ? [{ replicas: 1 + user.random.integer(3) }] : []),
  ])
  await user.api.patch(topicKind, metadata, { spec })
  return `${metadata.name} ${JSON.stringify(spec)}`
}

const deleteTopic: Action = async (user) => {
  const topic = user.pick(
    listTopicResources(user, /^topic/).filter(({ status }) => status?.topicId),
  )
  if (topic === undefined) return undefined
  const { name } = topic.metadata
  const other = user.pick(['none', 'unmanaged', 'copy'])
  if (other === 'none') user.topics.delete(name)
  else if (other === 'copy') await user.restore(topicKind, topic, user.createName('copy'))
  else
    await user.create(
      topicKind,
      user.createName('unmanaged'),
      { topicName: name },
      { 'strimzi.io/managed': 'false' },
    )
  if (other === 'none') user.saved.push([topicKind, topic])
  await user.api.delete(topicKind, topic.metadata)
  return `${name}, other resource: ${other}`
}

const changeConnectors: Action = async (user) => {
  const changes: string[] = []
  for (const name of ['a', 'b', 'c'].filter(() => user.random.integer(3) > 0)) {
    const database = user.pick(['wrong', 'silent', user.createName('db'), user.createName('db')])
    const state = user.pick(['running', 'running', 'paused', 'stopped', 'deleted'])
    if (state === 'deleted') await user.api.delete(connectorKind, named(name))
    else await user.api.apply(connectorKind, connectorOf({ state, config: { database } }, name))
    changes.push(`${name} ${state} ${database}`)
  }
  return changes.join(', ')
}

const copyObject: Action = async (user) => {
  const kind = user.pick<Kind>([secretKind, claimKind, configMapKind, serviceKind, podSetKind])!
  const original = user.pick(listOriginals(user, kind))
  if (original === undefined) return undefined
  const { metadata } = await user.restore(
    kind,
    original,
    user.createName(`${original.metadata.name}-backup`),
  )
  user.backups.add(metadata.uid!)
  return `${kind.name} ${metadata.name}`
}

const deleteObject: Action = async (user) => {
  const kind = user.pick<Kind>([podKind, podKind, podKind, serviceKind, podSetKind])!
  const object = user.pick(listOriginals(user, kind))
  if (object === undefined) return undefined
  await user.api.delete(kind, object.metadata)
  return `${kind.name} ${object.metadata.name}`
}

const restoreObject: Action = async (user) => {
  const gone = user.saved.filter(([kind, { metadata }]) =>
    user.api.all(kind).every((it) => it.metadata.name !== metadata.name),
  )
  const [kind, object] = user.pick(gone) ?? []
  if (kind === undefined || object === undefined) return undefined
  const { metadata } = await user.restore(kind, object)
  if (kind === claimKind) user.backups.add(metadata.uid!)
  return `${kind.name} ${metadata.name}`
}

const weights = [
  [5, { scale, correctSpecs }],
  [3, { changeConnectors, rebalance, createTopic }],
  [2, { roll, keepClaims, recreateKafka, interruptRebalance, changeTopic, deleteTopic }],
  [2, { copyObject, deleteObject, restoreObject }],
  [1, { addOpenListener, changeBalancer }],
] as const

/** Each action with its name, repeated by its weight. */
export const actions: readonly (readonly [string, Action])[] = weights.flatMap(([length, group]) =>
  Array.from({ length }, () => Object.entries<Action>(group)).flat(),
)
