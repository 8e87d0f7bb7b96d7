import { tryParseJson } from '@samsa/base'
import { ClientError, type ConsumedRecord, isRetriable } from '@samsa/client'
import { ClusterView } from '../offsets/cluster-view.ts'
import type { TopicTail } from '../offsets/topic-tail.ts'
import type { OwnedConfigs } from './rules.ts'
import type { Sides } from './sides.ts'

const KEY_TYPE = 'configs'

/**
 * Remembers which configs of remote topics the mirror has set, as opposed to an administrator. That is stored in the
 * mirror's internal `mm2-offset-map` topic or, if the topic is missing or not authorized, only in memory.
 */
export class ConfigOwners {
  readonly #target: ClusterView
  readonly #tail: TopicTail | undefined
  readonly #read = new Map<string, OwnedConfigs>()
  /**
   * For each remote topic, the configs that this connector has recorded as set by the mirror since it started. They
   * take precedence over those read from `mm2-offset-map`, because no other connector writes such records there.
   */
  readonly #written = new Map<string, OwnedConfigs>()
  #hasRead = false

  constructor({ config, flow }: Sides) {
    this.#target = new ClusterView(flow.target, flow.policy.offsetMapTopic(flow.source.alias))
    const state = { replay: (record: ConsumedRecord) => this.#replay(record), clear: () => {} }
    this.#tail = config['emit.offset-syncs.enabled']
      ? this.#target.tail(this.#target.mapTopic, state)
      : undefined
  }

  async load(): Promise<void> {
    this.#hasRead ||= (await this.#tail?.catchUp()) ?? false
  }

  get(remoteTopic: string): OwnedConfigs | undefined {
    return this.#written.get(remoteTopic) ?? this.#read.get(remoteTopic)
  }

  /** Records which topic configs the mirror has set. Rejects with `ClientError` if the target is unavailable. */
  async store(
    topics: readonly { readonly name: string; readonly owned: OwnedConfigs }[],
  ): Promise<void> {
    const changed = topics.filter(
      ({ name, owned }) => JSON.stringify(owned) !== JSON.stringify(this.get(name)),
    )
    if (changed.length > 0 && (await this.#hasMap())) {
      const encode = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value))
      const records = changed.map(({ name, owned }) => ({
        key: encode([KEY_TYPE, name]),
        value: encode(owned),
      }))
      await this.#target.writeMap(records).catch((error: unknown) => {
        if (isRetriable(error) || !(error instanceof ClientError)) throw error
      })
    }
    for (const { name, owned } of changed) this.#written.set(name, owned)
  }

  close(): void {
    this.#target.close()
  }

  /**
   * Whether the `mm2-offset-map` topic exists and has been read. Producing to it while it is missing would either
   * auto-create it without compaction, or block while waiting for its metadata.
   */
  async #hasMap(): Promise<boolean> {
    const { admin, mapTopic } = this.#target
    return this.#hasRead && (await admin.describeTopics([mapTopic])).get(mapTopic)?.ok === true
  }

  #replay({ key, value }: ConsumedRecord): void {
    const decode = (bytes: Uint8Array | null): unknown =>
      tryParseJson(new TextDecoder().decode(bytes ?? undefined))
    const fields = decode(key)
    if (!Array.isArray(fields) || fields[0] !== KEY_TYPE) return
    const owned = decode(value) ?? {}
    if (Object.values(owned).every(Array.isArray))
      this.#read.set(String(fields[1]), owned as OwnedConfigs)
  }
}
