import type { Clock, Logger, MemoryAccount } from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import {
  emptyImage,
  listAddressQuotas,
  type MetadataDelta,
  type MetadataImage,
  type MetadataPublisher,
} from '@samsa/metadata'
import type {
  AuthorizingContext,
  Charge,
  RateWindow,
  RequestQuotas,
  ThrottledConnection,
} from '@samsa/network'
import { AddressQuota } from './address-quota.ts'
import { ClientQuota } from './client-quota.ts'
import { Exemptions } from './exemptions.ts'
import { type ChargedQuotas, RequestCharge } from './request-charge.ts'
import { ThrottledConnections } from './throttled-connections.ts'

/**
 * Enforces the cluster's client quotas on one node. The dispatcher gets a `RequestCharge` for each request. That
 * object records the request's usage on the client's `Meter`, and has `ThrottledConnections` pause the connection
 * if a quota is exceeded.
 */
export class NodeQuotas
  implements ChargedQuotas, MetadataPublisher, RequestQuotas<AuthorizingContext['services']>
{
  readonly name: string = 'quotas'
  readonly produce: ClientQuota
  readonly fetch: ClientQuota
  readonly request: ClientQuota
  readonly mutation: ClientQuota
  readonly addresses: AddressQuota
  readonly throttled: ThrottledConnections
  isActive = false
  readonly #clock: Clock
  readonly #exemptions = new Exemptions()
  #records: MetadataImage['clientQuotas']

  constructor(
    config: Pick<NodeConfig, 'number'>,
    clock: Clock,
    logger: Logger,
    account: MemoryAccount,
  ) {
    const window: RateWindow = {
      samplesMax: config.number('quota.window.num'),
      sampleMs: config.number('quota.window.size.seconds') * 1000,
    }
    this.produce = new ClientQuota('producer_byte_rate', window, account)
    this.fetch = new ClientQuota('consumer_byte_rate', window, account)
    this.request = new ClientQuota('request_percentage', window, account)
    this.mutation = new ClientQuota(
      'controller_mutation_rate',
      {
        samplesMax: config.number('controller.quota.window.num'),
        sampleMs: config.number('controller.quota.window.size.seconds') * 1000,
      },
      account,
    )
    this.addresses = new AddressQuota(window, logger, account)
    this.throttled = new ThrottledConnections(clock)
    this.#clock = clock
    this.#records = emptyImage.clientQuotas
  }

  publish(_delta: MetadataDelta, { clientQuotas }: MetadataImage): void {
    if (clientQuotas === this.#records) return
    const changes = Map.groupBy(
      clientQuotas.changesSince(this.#records),
      ({ before, after }) => (after ?? before)!.key,
    )
    this.#records = clientQuotas
    const ofClients = [this.produce, this.fetch, this.request, this.mutation]
    for (const quota of ofClients) quota.update(changes.get(quota.key) ?? [])
    // Two entities can spell the same address, so one of them cannot be removed without reading the others.
    if (changes.has(this.addresses.key))
      this.addresses.configure([...listAddressQuotas(clientQuotas)])
    this.isActive = ofClients.some(({ isSet }) => isSet)
    // Defer resuming throttled connections until all other metadata subscribers have seen this update.
    this.#clock.endOfTurn(() => this.throttled.resumeRelieved())
  }

  nowMs(): number {
    return this.#clock.monotonicMs()
  }

  charge(
    context: AuthorizingContext,
    request: unknown,
    startedMs: number,
    connection?: ThrottledConnection,
  ): Charge | undefined {
    if (this.#exemptions.covers(context, request)) return undefined
    return new RequestCharge(this, context, request, startedMs, connection)
  }
}
