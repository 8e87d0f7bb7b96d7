import { type Uuid, uuid } from '@samsa/base'
import { fetchApi, type FetchResponse, type FetchRequestTopicPartition } from '@samsa/protocol'
import { fetchOf, partitionsOf } from './requests.ts'
import { values } from './batches.ts'
import type { TestClient } from './test-client.ts'
import type { TestNode } from './test-node.ts'

const VERSION = 17

export interface FollowerFetchOptions {
  readonly maxWaitMs?: number
  /** The fetch session ID, for an incremental fetch. Set `sessionEpoch` too. */
  readonly sessionId?: number
  readonly sessionEpoch?: number
  readonly more?: Partial<FetchRequestTopicPartition>
}

/** A fake follower broker that fetches from the node under test. */
export class TestFollower implements Disposable {
  readonly id: number
  epoch: number
  readonly #node: TestNode
  readonly #client: TestClient

  /** Registers the follower as an unfenced broker with the given broker epoch. */
  constructor(node: TestNode, id: number, epoch: number = 1) {
    this.id = id
    this.epoch = epoch
    this.#node = node
    this.#client = node.client()
    node.setBroker(id, { epoch })
  }

  /** Fetches partition 0 of each topic from the given offset. This acknowledges all earlier records to the leader. */
  fetch(
    offsets: Readonly<Record<string, number>>,
    ask: FollowerFetchOptions = {},
  ): Promise<FetchResponse> {
    const { more = {}, ...fields } = ask
    const { id, epoch } = this
    const parts = Object.entries(offsets).map(
      ([topic, at]) => [this.#idOf(topic), 0, at, { logStartOffset: 0, ...more }] as const,
    )
    const replicaState = { replicaId: id, replicaEpoch: epoch, unknownTaggedFields: null }
    const request = fetchOf(parts, { version: VERSION, ...fields })
    return this.#client.call(fetchApi, VERSION, { ...request, replicaId: -1, replicaState })
  }

  /** Fetches one partition and returns its values or the error. */
  async read(topic: string, at: number, ask: FollowerFetchOptions = {}): Promise<string> {
    const [partition] = partitionsOf(await this.fetch({ [topic]: at }, ask))
    if (partition === undefined) return 'nothing'
    const { errorCode, records } = partition
    return errorCode === 0 ? values(records).join(' ') : `error ${errorCode}`
  }

  /** Returns a topic's ID. If the node does not know the topic, the argument itself is taken as the ID. */
  #idOf(topic: string): Uuid {
    return this.#node.image.topics.byName(topic)?.id ?? uuid(topic)
  }

  [Symbol.dispose](): void {
    this.#client[Symbol.dispose]()
  }
}
