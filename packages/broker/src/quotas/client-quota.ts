import type { MemoryAccount } from '@samsa/base'
import { type Change, entityNameOf } from '@samsa/metadata'
import type { RateWindow } from '@samsa/network'
import type { ClientQuotaRecord } from '@samsa/protocol'
import { Meter, meterIdleMsMax } from './meter.ts'
import { IdleLruMap } from './idle-lru-map.ts'

export interface Client {
  readonly user: string
  readonly clientId: string
}

/** A user or client id in a quota entity: null for the default, undefined if the entity has no such part. */
type Name = string | null | undefined

interface Setting {
  readonly limit: number
  readonly isByUser: boolean
  readonly isByClientId: boolean
}

/** One quota type, such as `producer_byte_rate`: its configured limits and the clients' usage. */
export class ClientQuota {
  readonly key: string
  readonly window: RateWindow
  /** Limits by user, then by client id. */
  readonly #settings = new Map<Name, Map<Name, Setting>>()
  readonly #meters: IdleLruMap<Meter>

  constructor(key: string, window: RateWindow, account: MemoryAccount) {
    this.key = key
    this.window = window
    this.#meters = new IdleLruMap(meterIdleMsMax(window), account)
  }

  get isSet(): boolean {
    return this.#settings.size > 0
  }

  /** Applies changes to the configured limits of this quota type, and keeps the clients' recorded usage. */
  update(changes: readonly Change<ClientQuotaRecord>[]): void {
    for (const { before, after } of changes) {
      const { entity } = (after ?? before)!
      const user = entityNameOf(entity, 'user')
      const clientId = entityNameOf(entity, 'client-id')
      const ofUser = this.#settings.get(user) ?? new Map<Name, Setting>()
      if (after === undefined) ofUser.delete(clientId)
      else {
        ofUser.set(clientId, {
          // Apache Kafka accepts Infinity and NaN as quota values. Treat them as unlimited, because they would break
          // the throttle time calculation.
          limit: Number.isFinite(after.value) ? after.value : Number.MAX_SAFE_INTEGER,
          isByUser: user !== undefined,
          isByClientId: clientId !== undefined,
        })
      }
      if (ofUser.size === 0) this.#settings.delete(user)
      else this.#settings.set(user, ofUser)
    }
    if (!this.isSet) this.#meters.clear()
  }

  /** The client's limit per second; Infinity if no quota applies. */
  limitOf(client: Client): number {
    return this.#settingOf(client)?.limit ?? Infinity
  }

  /**
   * The meter that records this client's usage; undefined if no quota applies. Clients share a meter if they have
   * the same user, client ID or both, depending on which of these the quota is set for.
   */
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

  /** The quota usage meters of all active clients, least recently used first. */
  meters(nowMs: number): Meter[] {
    return this.#meters.values(nowMs)
  }

  /**
   * Finds a client's quota by Kafka's precedence. The user is matched first, then the client ID. For each of them,
   * a quota for the exact name wins over the default quota, which wins over a quota that does not specify that
   * part.
   */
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

/**
 * Encodes a user name or client ID as part of a map key. It is prefixed with its length, because a name can contain
 * any separator.
 */
const keyPart = (name: string | undefined): string =>
  name === undefined ? '-' : `${name.length}:${name}`
