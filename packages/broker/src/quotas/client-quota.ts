import { entityNameOf } from '@samsa/metadata'
import type { RateWindow } from '@samsa/network'
import type { ClientQuotaRecord } from '@samsa/protocol'
import { Meter, meterIdleMsMax } from './meter.ts'
import { RecentlyUsed } from './recently-used.ts'

export interface Client {
  readonly user: string
  readonly clientId: string
}

/** Null for the default; undefined where the entity has no such part. */
type Name = string | null | undefined

interface Setting {
  readonly limit: number
  readonly isByUser: boolean
  readonly isByClientId: boolean
}

/** One kind of quota, as `producer_byte_rate`: the limits that are set, and what clients have used of them. */
export class ClientQuota {
  readonly key: string
  readonly window: RateWindow
  /** By user, then by client id. */
  readonly #settings: Map<Name, Map<Name, Setting>>
  readonly #meters: RecentlyUsed<Meter>

  constructor(key: string, window: RateWindow) {
    this.key = key
    this.window = window
    this.#settings = new Map()
    this.#meters = new RecentlyUsed(meterIdleMsMax(window))
  }

  get isSet(): boolean {
    return this.#settings.size > 0
  }

  /** Replaces all limits. What clients have used goes on counting. */
  configure(records: readonly ClientQuotaRecord[]): void {
    this.#settings.clear()
    for (const { entity, value } of records) {
      const user = entityNameOf(entity, 'user')
      const clientId = entityNameOf(entity, 'client-id')
      // Infinity, and the NaN that Apache Kafka accepts, would spoil the arithmetic.
      const limit = Number.isFinite(value) ? value : Number.MAX_SAFE_INTEGER
      const ofUser = this.#settings.get(user) ?? new Map<Name, Setting>()
      ofUser.set(clientId, {
        limit,
        isByUser: user !== undefined,
        isByClientId: clientId !== undefined,
      })
      this.#settings.set(user, ofUser)
    }
    if (!this.isSet) this.#meters.clear()
  }

  /** Per second; infinite without a quota. */
  limitOf(client: Client): number {
    return this.#settingOf(client)?.limit ?? Infinity
  }

  /** Undefined without a quota. Clients share a meter when they agree in the parts that its entity has. */
  meterOf(client: Client, nowMs: number): Meter | undefined {
    const setting = this.#settingOf(client)
    if (setting === undefined) return undefined
    const user = setting.isByUser ? client.user : undefined
    const clientId = setting.isByClientId ? client.clientId : undefined
    const key = keyPart(user) + keyPart(clientId)
    const meter =
      this.#meters.get(key, nowMs) ??
      this.#meters.add(key, new Meter({ user, clientId }, this.window, nowMs), nowMs)
    meter.limit = setting.limit
    return meter
  }

  /** The most recently used last. */
  meters(nowMs: number): Meter[] {
    return this.#meters.values(nowMs)
  }

  /** Kafka's precedence: by user, then by client id; a name before the default, the default before none. */
  #settingOf({ clientId, user }: Client): Setting | undefined {
    if (!this.isSet) return undefined
    return (
      this.#under(user, clientId) ?? this.#under(null, clientId) ?? this.#under(undefined, clientId)
    )
  }

  #under(user: Name, clientId: string): Setting | undefined {
    const ofUser = this.#settings.get(user)
    return ofUser?.get(clientId) ?? ofUser?.get(null) ?? ofUser?.get(undefined)
  }
}

/** Names may contain any separator, so their length goes first. */
const keyPart = (name: string | undefined): string =>
  name === undefined ? '-' : `${name.length}:${name}`
