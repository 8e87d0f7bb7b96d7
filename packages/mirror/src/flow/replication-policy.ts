import type { ConfigOf } from '@samsa/connect/api'
import type { flowKeys } from './keys.table.ts'

export const HEARTBEATS_TOPIC = 'heartbeats'

/** Names remote topics and internal topics, as Apache's default and identity policies do. */
export class ReplicationPolicy {
  readonly isIdentity: boolean
  readonly #sourceAlias: string
  /** The source and target aliases, the longer first, because one may be a prefix of the other. */
  readonly #aliases: readonly string[]
  readonly #separator: string
  readonly #internalSeparator: string

  constructor(config: ConfigOf<typeof flowKeys>) {
    this.isIdentity = config['replication.policy.class'].endsWith('.IdentityReplicationPolicy')
    this.#sourceAlias = config['source.cluster.alias']
    this.#aliases = [this.#sourceAlias, config['target.cluster.alias']].sort(
      (one, other) => other.length - one.length,
    )
    this.#separator = config['replication.policy.separator']
    this.#internalSeparator = config['replication.policy.internal.topic.separator.enabled']
      ? this.#separator
      : '.'
  }

  /** The name that a topic of the source cluster has on the target. */
  remoteTopic(topic: string): string {
    return this.#keepsName(topic) ? topic : `${this.#sourceAlias}${this.#separator}${topic}`
  }

  /** Splits a remote topic's name, such as `A.orders`, into the source cluster's alias and the topic's name there. */
  upstreamOf(topic: string): { readonly alias: string; readonly topic: string } | undefined {
    if (this.#keepsName(topic)) return { alias: this.#sourceAlias, topic }
    // Match the known aliases first, because an alias like `us.east` contains the separator. Apache's MirrorMaker reads
    // `us.east.orders` as coming from `us`, and so copies the topic back to `us.east` in a loop.
    const known = this.#aliases.find((alias) => topic.startsWith(alias + this.#separator))
    const at = this.#separator === '' ? -1 : topic.indexOf(this.#separator, known?.length)
    const rest = topic.slice(at + this.#separator.length)
    return at < 0 || rest === '' ? undefined : { alias: topic.slice(0, at), topic: rest }
  }

  /** Whether a topic has passed through a cluster, so that copying it there would be a loop. */
  cameFrom(topic: string, alias: string): boolean {
    const upstream = this.upstreamOf(topic)
    if (upstream === undefined) return false
    return (
      upstream.alias === alias || (upstream.topic !== topic && this.cameFrom(upstream.topic, alias))
    )
  }

  /** The name that a topic has in the cluster where it was first written. */
  originalTopic(topic: string): string {
    const upstream = this.upstreamOf(topic)?.topic ?? topic
    return upstream === topic ? topic : this.originalTopic(upstream)
  }

  isHeartbeatsTopic(topic: string): boolean {
    return this.originalTopic(topic) === HEARTBEATS_TOPIC
  }

  isInternalTopic(topic: string): boolean {
    return topic.startsWith('__') || topic.startsWith('.') || this.isMirrorTopic(topic)
  }

  /** Whether a topic holds the state of a mirror. */
  isMirrorTopic(topic: string): boolean {
    const isOfMirror = topic.startsWith('mm2') && topic.endsWith(this.#internal(''))
    return isOfMirror || topic.endsWith(this.checkpointsTopic(''))
  }

  /** Names the checkpoints topic, which is on the target. `alias` is the source cluster's. */
  checkpointsTopic(alias: string): string {
    return this.#internal(alias, 'checkpoints')
  }

  /** Names the offset syncs topic, which can be on either cluster. `alias` is that of the other cluster. */
  offsetSyncsTopic(alias: string): string {
    return this.#internal('mm2-offset-syncs', alias)
  }

  /** Names the topic that maps source to target offsets. Apache's MirrorMaker also treats this name as internal. */
  offsetMapTopic(alias: string): string {
    return this.#internal('mm2-offset-map', alias)
  }

  #internal(...parts: readonly string[]): string {
    return [...parts, 'internal'].join(this.#internalSeparator)
  }

  /**
   * Heartbeat topics get the source alias as a prefix even with IdentityReplicationPolicy, because a name like
   * `B.A.heartbeats` is what shows through which clusters the heartbeats were mirrored.
   */
  #keepsName(topic: string): boolean {
    return this.isIdentity && !topic.endsWith(HEARTBEATS_TOPIC)
  }
}
