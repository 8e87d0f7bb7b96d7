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

/** The first version of EndTxn and TxnOffsetCommit that is used with `transaction.version` 2. */
const EPOCH_BUMP_REQUEST_VERSION = 5
const DELAYS_MS_MAX = [10, 300, 2000]

/**
 * A simulated network for one client. It loses requests and responses, and delivers copies of requests late, as if
 * they had been stuck in a proxy or in the socket of a frozen broker.
 */
export class LateRequests {
  readonly net: Net
  readonly #incarnation: ClientIncarnation
  readonly #chance: number
  /** The Produce requests that are held back for late delivery; undefined while requests pass normally. */
  #withheld: Exchange[] | undefined

  constructor(incarnation: ClientIncarnation, chance: number) {
    this.#incarnation = incarnation
    this.#chance = chance
    this.net = new TamperingNet(incarnation.options, { onRequest: (it) => this.#onRequest(it) })
  }

  /** Holds back all Produce requests while the callback runs, and delivers them afterwards. */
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

  /** Sends the delayed request to every broker, because the partition leader or coordinator may have moved. */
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
 * Whether the simulation may deliver this request late. Before `transaction.version` 2, a late EndTxn or
 * TxnOffsetCommit looks like part of the producer's next transaction (KAFKA-17754), so no broker could handle it
 * correctly.
 */
function mayArriveLate({ api, version }: Exchange): boolean {
  if (api === produceApi || api === initProducerIdApi) return true
  return (api === endTxnApi || api === txnOffsetCommitApi) && version >= EPOCH_BUMP_REQUEST_VERSION
}
