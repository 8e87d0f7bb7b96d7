/** What must hold at every moment of the campaign, whatever the user does. */
import { partitionNameOf } from '@samsa/base'
import {
  claimKind,
  configMapKind,
  connectorKind,
  kafkaKind,
  type Kind,
  podKind,
  rebalanceKind,
  topicKind,
} from '@samsa/operator/test-support'
import { REACTION_MS } from './actions.ts'
import { type KafkaState, listBrokerIds, readKafkaState } from './observe.ts'
import { named, type User } from './user.ts'

/** A wrong state, and for how long it may last, because metadata and reconciliations lag. */
type Violation = readonly [text: string, toleratedMs: number]

const LAG_MS = 5000
/** Long enough for a balancer to take over the lease of its predecessor, and to stop its execution. */
const CLEANUP_MS = 45_000

export class Checks {
  readonly #user: User
  readonly #logged = new Set<string>()
  readonly #wrongDeletions: string[] = []
  /** When each connector last had a database that does not answer. */
  readonly #silentAtMs = new Map<string, number>()
  /** The UIDs of the KafkaConnectors whose connectors have existed. */
  readonly #created = new Set<string | undefined>()
  #sinceMs = new Map<string, number>()

  constructor(user: User) {
    this.#user = user
  }

  recordLogged(kind: unknown, object: unknown): void {
    this.#logged.add(`${String(kind)} ${String(object)}`)
  }

  async checkDeletion(kind: Kind, name: string): Promise<void> {
    const user = this.#user
    const isLogged = this.#logged.delete(`${kind.name} kafka/${name}`)
    const { uid = '' } = (await user.api.get(kind, named(name)))?.metadata ?? {}
    const isUnasked =
      user.backups.has(uid) ||
      kind === topicKind ||
      (kind === rebalanceKind && !name.includes('-auto-rebalancing-')) ||
      (kind === claimKind && user.world.nowMs > user.keepsClaimsSinceMs + REACTION_MS)
    if (isUnasked) this.#wrongDeletions.push(`${kind.name} ${name} was deleted unasked`)
    if (!isLogged) this.#wrongDeletions.push(`${kind.name} ${name} was deleted without a log line`)
  }

  /** Throws if a wrong state has lasted too long. */
  async run(): Promise<KafkaState | undefined> {
    const user = this.#user
    const state = await readKafkaState(user)
    const violations = [
      ...this.#wrongDeletions.map((text): Violation => [text, 0]),
      ...checkObjects(user),
      ...this.#checkConnectors(),
      ...(state ? [...checkPartitions(user, state), ...checkThrottles(user, state)] : []),
    ]
    const { nowMs } = user.world
    this.#sinceMs = new Map(violations.map(([text]) => [text, this.#sinceMs.get(text) ?? nowMs]))
    const overdue = violations.find(([text, ms]) => nowMs - this.#sinceMs.get(text)! >= ms)
    if (overdue !== undefined) throw new Error(overdue[0])
    return state
  }

  *#checkConnectors(): Generator<Violation> {
    const { api, world } = this.#user
    const resources = api.all(connectorKind)
    for (const name of world.workers.connectors.keys()) {
      if (resources.every(({ metadata }) => metadata.name !== name))
        yield [`connector ${name} is not deleted`, REACTION_MS]
    }
    for (const {
      metadata: { name, uid, generation },
      spec = {},
    } of resources) {
      const live = world.workers.connectors.get(name)
      const database = spec.config!['database'] as string
      const subject = `connector ${name} (${uid}, generation ${generation})`
      if (live !== undefined) this.#created.add(uid)
      else if (this.#created.has(uid)) yield [`${subject} was deleted unasked`, 0]
      if (database === 'silent') this.#silentAtMs.set(name, world.nowMs)
      const isDue =
        database.startsWith('db') &&
        world.nowMs - (this.#silentAtMs.get(name) ?? -Infinity) > REACTION_MS
      if (isDue && live?.config['database'] !== database)
        yield [`${subject} does not get its config`, LAG_MS]
      if (live && (isDue || spec.state !== 'running') && live.state !== spec.state!.toUpperCase())
        yield [`${subject} is not ${spec.state}`, LAG_MS]
    }
  }
}

function* checkObjects(user: User): Generator<Violation> {
  const { api, backups } = user
  const brokerIds = listBrokerIds(user) ?? []
  for (const { metadata } of api.all(claimKind)) {
    // A restored claim becomes the operator's when a broker uses it again.
    if (brokerIds.some((id) => metadata.name.endsWith(`-broker-${id}`)))
      backups.delete(metadata.uid!)
    if (user.keepsClaimsSinceMs < Infinity && metadata.ownerReferences?.length)
      yield [`claim ${metadata.name} would be deleted with the Kafka`, REACTION_MS]
  }
  if (
    api
      .all(configMapKind)
      .some(({ data }) => data?.['server.config']?.includes('OPEN-9094:PLAINTEXT'))
  )
    yield ['a listener with SCRAM settings needs no login', 0]
}

function* checkPartitions(user: User, { topics, moving }: KafkaState): Generator<Violation> {
  for (const { metadata, status } of user.api.all(topicKind)) {
    const { topicName = '', topicId } = status ?? {}
    if (topicId && !metadata.deletionTimestamp && !user.topics.has(topicName))
      user.topics.set(topicName, topicId)
  }
  for (const [name, id] of user.topics) {
    if (topics.every(({ topicId }) => topicId !== id))
      yield [`topic ${name} was deleted unasked`, LAG_MS]
  }
  const brokerIds = listBrokerIds(user)
  for (const { name, partitions } of topics) {
    const removed = partitions
      .flatMap(({ replicas }) => replicas)
      .find((id) => brokerIds?.includes(id) === false)
    if (removed !== undefined)
      yield [`topic ${name} has a replica on the removed broker ${removed}`, LAG_MS]
  }
  const conditions = JSON.stringify(user.api.all(kafkaKind)[0]?.status?.conditions ?? [])
  for (const move of moving) {
    const name = partitionNameOf(move)
    const waits = [
      ...move.addingReplicas.map((id) => `broker ${id} is not in the ISR of partition ${name} `),
      ...(move.replicas.length - move.addingReplicas.length === 1
        ? [`partition ${name} would fall below`]
        : []),
    ]
    if (waits.some((text) => conditions.includes(text)))
      yield [`a restart waits for a new replica of ${name}`, LAG_MS]
  }
}

function* checkThrottles(
  { api, world }: User,
  { moving, throttles }: KafkaState,
): Generator<Violation> {
  for (const { name, remove = [] } of world.topicOperator.configChanges.splice(0)) {
    if (remove.some((key) => key.includes('throttled')))
      yield [`the Topic Operator removed the throttle of ${name}`, 0]
  }
  const isRebalancing = api
    .all(rebalanceKind)
    .some(({ status }) => status?.conditions?.[0]?.type === 'Rebalancing')
  if (!isRebalancing) {
    const [balancer] = api.all(podKind, { labels: 'strimzi.io/component-type=cruise-control' })
    if (balancer !== undefined && throttles.size > 0)
      yield [
        `throttles are set although no KafkaRebalance is executing (balancer ${balancer.metadata.uid})`,
        CLEANUP_MS,
      ]
    return
  }
  for (const move of moving.filter(({ topic }) => topic.startsWith('filled'))) {
    const listed =
      throttles.get(`${move.topic} follower.replication.throttled.replicas`)?.split(',') ?? []
    const isThrottled =
      throttles.has(' follower.replication.throttled.rate') &&
      move.addingReplicas.every((id) => listed.includes(`${move.partition}:${id}`))
    if (!isThrottled) yield [`${partitionNameOf(move)} moves without its throttle`, LAG_MS]
  }
}
