import type { Net } from '@samsa/base'
import {
  type Api,
  endTxnApi,
  initProducerIdApi,
  produceApi,
  txnOffsetCommitApi,
} from '@samsa/protocol'
import { type Exchange, type Tampering, TamperingNet } from '../../support/tampering-net.ts'
import type { ClientIncarnation } from '../cluster-client.ts'
import { ClusterView } from '../cluster-view.ts'

/** The first version of EndTxn and TxnOffsetCommit that belongs to the protocol of `transaction.version` 2. */
const EPOCH_BUMP_REQUEST_VERSION = 5
const DELAYS_MS_MAX = [10, 300, 2000]

/**
 * A producer's network, which loses requests and responses, and delivers requests again after the producer has
 * moved on. That is what happens to a request that is stuck in a proxy or in the socket of a frozen broker.
 */
export class LateRequests {
  readonly net: Net
  readonly #incarnation: ClientIncarnation
  readonly #chance: number
  /** The Produce requests that are being withheld; undefined if none should be. */
  #withheld: Exchange[] | undefined

  constructor(incarnation: ClientIncarnation, chance: number) {
    this.#incarnation = incarnation
    this.#chance = chance
    this.net = new TamperingNet(incarnation.options, { onRequest: (it) => this.#onRequest(it) })
  }

  /** Withholds all Produce requests while `work` runs, and delivers them afterwards. */
  async withholdProduce(work: () => Promise<void>): Promise<void> {
    const withheld: Exchange[] = (this.#withheld = [])
    await work().finally(() => (this.#withheld = undefined))
    await Promise.all(withheld.map((exchange) => this.#deliver(exchange)))
  }

  #onRequest(exchange: Exchange): Tampering {
    const { options, random } = this.#incarnation
    if (exchange.api === produceApi && this.#withheld !== undefined) {
      this.#withheld.push(exchange)
      return 'loseRequest'
    }
    if (!random.chance(this.#chance)) return 'pass'
    if (mayArriveLate(exchange)) {
      const delayMs = random.integer(random.pick(DELAYS_MS_MAX))
      options.clock.setTimer(delayMs, () => void this.#deliver(exchange))
    }
    return random.pick(['pass', 'loseRequest', 'loseResponse'] as const)
  }

  /** Sends the request to every broker, because the leader or coordinator may have moved. */
  async #deliver({ api, request, version }: Exchange): Promise<void> {
    const { options } = this.#incarnation
    const view = new ClusterView(options)
    const sending = options.bootstrap.map((address) =>
      view.send(address, api as Api<unknown, unknown>, request, version),
    )
    await Promise.all(sending)
    view.close()
  }
}

/**
 * Before `transaction.version` 2, a late EndTxn or TxnOffsetCommit is indistinguishable from one of the producer's
 * next transaction (KAFKA-17754). No broker can keep the guarantees then.
 */
function mayArriveLate({ api, version }: Exchange): boolean {
  if (api === produceApi || api === initProducerIdApi) return true
  return (api === endTxnApi || api === txnOffsetCommitApi) && version >= EPOCH_BUMP_REQUEST_VERSION
}
