import { ClientConnection, ClientError } from '@samsa/client'
import {
  ErrorCode,
  javaHash,
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestTopic,
} from '@samsa/protocol'
import type { ClientIncarnation } from './cluster-client.ts'
import type { OperatedCluster } from './operated-cluster.ts'
import { PARTITIONS, TOPIC } from './producing.ts'
import { GROUP } from './reading.ts'

/** Poll interval during a coordinator failover. A new coordinator's high watermark lags for only a few milliseconds. */
const FAIL_OVER_PAUSE_MS = 2
const FAIL_OVER_TRIES_MAX = 150

const partitionIndexes = Array.from({ length: PARTITIONS }, (_, index) => index)

/** The leader of the group's `__consumer_offsets` partition, as reported by one node. */
interface Leadership {
  readonly leaderId: number
  readonly leaderEpoch: number
}

/**
 * Repeatedly fetches the group's offsets, mostly without RequireStable, and records them in the history.
 *
 * A deposed coordinator that does not yet know of its successor serves stale offsets, as in Apache Kafka. Each
 * round therefore first requests the leader epoch from the nodes. With min ISR 2, two nodes know the epoch of an
 * acknowledged commit, so responses from all nodes but one include that epoch. The leader of the highest reported
 * epoch must serve every commit that was acknowledged before the round began.
 */
export class OffsetWatch {
  /** The group coordinator that answered the last OffsetFetch poll; undefined if none did. */
  coordinatorId: number | undefined
  readonly #world: OperatedCluster
  readonly #pauseMsMax: number
  readonly #stableChance: number
  readonly #connections: Map<number, ClientConnection>
  /** IDs of the nodes that have not yet responded to this client's last request. */
  readonly #busy: Set<number>

  /**
   * The last argument is the fraction of OffsetFetch requests that set RequireStable. It must be 1 if offsets are
   * committed in transactions.
   */
  constructor(world: OperatedCluster, pauseMsMax = 250, stableChance = 0.2) {
    this.#stableChance = stableChance
    this.#pauseMsMax = pauseMsMax
    this.coordinatorId = undefined
    this.#world = world
    this.#connections = new Map()
    this.#busy = new Set()
  }

  async run(incarnation: ClientIncarnation): Promise<void> {
    // Start with the failure count at its limit, which selects the slow poll interval. The group has no coordinator
    // yet, so this is not a failover.
    let failures = FAIL_OVER_TRIES_MAX
    while (!incarnation.isOver) {
      this.coordinatorId = await this.#round(incarnation)
      failures = this.coordinatorId === undefined ? failures + 1 : 0
      const isFailingOver = failures > 0 && failures < FAIL_OVER_TRIES_MAX
      await incarnation.sleep(
        isFailingOver ? FAIL_OVER_PAUSE_MS : incarnation.random.integer(this.#pauseMsMax),
      )
    }
    for (const connection of this.#connections.values()) connection.close()
  }

  async #round(incarnation: ClientIncarnation): Promise<number | undefined> {
    const fetched = { client: incarnation.name, group: GROUP, topic: TOPIC }
    for (const partition of partitionIndexes)
      incarnation.record({ kind: 'offsetAsked', ...fetched, partition })
    const id = await this.#findCoordinator(incarnation)
    if (id === undefined) return undefined
    const request = offsetFetchRequest({
      groupId: GROUP,
      topics: [offsetFetchRequestTopic({ name: TOPIC, partitionIndexes })],
      requireStable: incarnation.random.chance(this.#stableChance),
    })
    const response = await this.#send(incarnation, id, (node) =>
      node.send(offsetFetchApi, 7, request),
    )
    if (response?.errorCode !== ErrorCode.NONE) return undefined
    for (const { committedOffset, errorCode, partitionIndex: partition } of response.topics[0]!
      .partitions) {
      if (errorCode !== ErrorCode.NONE) continue
      incarnation.record({
        kind: 'offsetFetched',
        ...fetched,
        partition,
        offset: Number(committedOffset),
      })
    }
    this.#world.countEvent('offsets are fetched from the coordinator')
    return id
  }

  async #findCoordinator(incarnation: ClientIncarnation): Promise<number | undefined> {
    const { nodes } = this.#world
    const responses = new Map(
      nodes.map(({ id }) => [id, this.#send(incarnation, id, leadershipAt)]),
    )
    const known = await firstOf([...responses.values()], Math.max(1, nodes.length - 1))
    const [latest] = known.toSorted((one, other) => other.leaderEpoch - one.leaderEpoch)
    if (latest === undefined) return undefined
    // Use the partition leader only if it reports the latest leader epoch itself. A re-elected leader that does not
    // know its new epoch yet may still serve offsets from an earlier one.
    const own = await responses.get(latest.leaderId)
    return own?.leaderEpoch === latest.leaderEpoch ? latest.leaderId : undefined
  }

  /** Sends a request to a node; undefined if it does not respond. */
  async #send<Response>(
    { name: clientId, options: { clock, net } }: ClientIncarnation,
    id: number,
    send: (connection: ClientConnection) => Promise<Response>,
  ): Promise<Response | undefined> {
    const address = this.#world.nodeOf(id)?.address
    if (address === undefined || this.#busy.has(id)) return undefined
    this.#busy.add(id)
    try {
      const options = { net, clock, clientId, requestMsMax: 1000, responseBytesMax: 65_536 }
      const connection =
        this.#connections.get(id) ?? (await ClientConnection.open(address, options))
      this.#connections.set(id, connection)
      return await send(connection)
    } catch (error) {
      if (!(error instanceof ClientError)) this.#world.fail(error as Error)
      this.#connections.get(id)?.close()
      this.#connections.delete(id)
      return undefined
    } finally {
      this.#busy.delete(id)
    }
  }
}

async function leadershipAt(node: ClientConnection): Promise<Leadership | undefined> {
  const topics = [metadataRequestTopic({ name: '__consumer_offsets' })]
  const request = metadataRequest({ topics, allowAutoTopicCreation: false })
  const { partitions } = (await node.send(metadataApi, 12, request)).topics[0]!
  const index = Math.abs(javaHash(GROUP)) % partitions.length
  return partitions.find(({ partitionIndex }) => partitionIndex === index)
}

/** Resolves with the first `count` responses to arrive, or with an empty list if fewer arrive. */
function firstOf<Response>(
  responses: readonly Promise<Response | undefined>[],
  count: number,
): Promise<readonly Response[]> {
  return new Promise((resolve) => {
    const found: Response[] = []
    const taken = responses.map(async (coming) => {
      const response = await coming
      if (response !== undefined && found.push(response) === count) resolve(found)
    })
    void Promise.all(taken).then(() => resolve([]))
  })
}
