import { type Clock, labelText, numberText, type Uuid } from '@samsa/base'
import {
  clientLabelNames,
  isCounterName,
  type PushedSeries,
  type Series,
  TEXT_LENGTH_MAX,
} from './series.ts'

/** A client that pushes metrics, as the broker sees it. */
export interface PushingClient {
  readonly instanceId: Uuid
  readonly user: string
  readonly clientId: string
  readonly softwareName: string
  readonly softwareVersion: string
}

interface Entry {
  /** The same for all instances with one user and client ID. */
  readonly name: string
  readonly index: number
  readonly labels: string
  readonly series: Series
  readonly bytes: number
  readonly expiresMs: number
}

const CLIENT_BYTES = 512
const SWEEP_INTERVAL_MS = 1000
/** The event loop runs other work after each chunk of the page. */
const CHUNK_CHARACTERS = 32_768
const CHUNK_CLIENTS = 50

/** The user is part of the key, so that no user can replace the metrics of another's client. */
const keyOf = ({ instanceId, user }: PushingClient): string => `${instanceId} ${user}`

/**
 * Keeps the latest metrics of each client instance, within a memory limit. An instance ID changes with every restart of
 * a client, so it is no label. Instances with the same client ID get the lowest free `client_index` instead, which
 * keeps their series apart without adding new ones forever.
 */
export class ClientMetricsStore {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #bytesMax: number
  readonly #entries = new Map<string, Entry>()
  /** The indexes in use, by `Entry.name`. */
  readonly #indexes = new Map<string, Set<number>>()
  #bytes = 0
  #sweptMs = -Infinity

  constructor(clock: Pick<Clock, 'monotonicMs'>, bytesMax: number) {
    this.#clock = clock
    this.#bytesMax = bytesMax
  }

  get usage(): { readonly clientsCount: number; readonly bytes: number } {
    this.#removeExpired()
    return { clientsCount: this.#entries.size, bytes: this.#bytes }
  }

  seriesOf(client: PushingClient): Series | undefined {
    this.#removeExpired()
    return this.#entries.get(keyOf(client))?.series
  }

  /** Replaces a client's series. If they do not fit, returns false and removes the old ones, which are outdated. */
  put(client: PushingClient, pushed: PushedSeries, retentionMs: number): boolean {
    this.#removeExpired()
    const key = keyOf(client)
    const old = this.#entries.get(key)
    if (old !== undefined) this.#remove(key, old)
    if (pushed.series.size === 0) return true
    const [clientId, user, ...software] = [
      client.clientId,
      client.user,
      client.softwareName,
      client.softwareVersion,
    ].map((text) => text.slice(0, TEXT_LENGTH_MAX))
    const name = labelText(['client_id', 'user'], [clientId!, user!])
    const taken = this.#indexes.get(name) ?? new Set<number>()
    let index = old?.name === name ? old.index : 0
    while (taken.has(index)) index++
    const values = [clientId!, String(index), user!, ...software]
    const labels = labelText(clientLabelNames, values).slice(1, -1)
    // The page repeats the client's labels in every line. Counting them that often limits the size of the page too.
    const bytes =
      pushed.bytes + pushed.count * labels.length + CLIENT_BYTES + key.length + name.length
    if (this.#bytes + bytes > this.#bytesMax) return false
    const expiresMs = this.#clock.monotonicMs() + retentionMs
    this.#entries.set(key, { name, index, labels, series: pushed.series, bytes, expiresMs })
    this.#indexes.set(name, taken.add(index))
    this.#bytes += bytes
    return true
  }

  /** Yields the series in Prometheus' text format, in chunks of whole lines. */
  *render(): Generator<string> {
    this.#removeExpired()
    // The format requires that the series of one metric are adjacent.
    const byName = new Map<string, Entry[]>()
    for (const [position, entry] of [...this.#entries.values()].entries()) {
      for (const name of entry.series.keys()) {
        const entries = byName.get(name)
        if (entries === undefined) byName.set(name, [entry])
        else entries.push(entry)
      }
      if (position % CHUNK_CLIENTS === CHUNK_CLIENTS - 1) yield ''
    }
    let text = ''
    for (const name of [...byName.keys()].sort()) {
      text += `# TYPE ${name} ${isCounterName(name) ? 'counter' : 'gauge'}\n`
      for (const { labels, series } of byName.get(name)!) {
        for (const [own, value] of series.get(name)!) {
          text += `${name}{${labels}${own === '' ? '' : ','}${own}} ${numberText(value)}\n`
          if (text.length < CHUNK_CHARACTERS) continue
          yield text
          text = ''
        }
      }
    }
    if (text !== '') yield text
  }

  /** Runs on use instead of on a timer, so that a node without such clients does no work for them. */
  #removeExpired(): void {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#sweptMs < SWEEP_INTERVAL_MS) return
    this.#sweptMs = nowMs
    for (const [key, entry] of this.#entries) if (entry.expiresMs <= nowMs) this.#remove(key, entry)
  }

  #remove(key: string, { bytes, index, name }: Entry): void {
    const taken = this.#indexes.get(name)!
    taken.delete(index)
    if (taken.size === 0) this.#indexes.delete(name)
    this.#entries.delete(key)
    this.#bytes -= bytes
  }
}
