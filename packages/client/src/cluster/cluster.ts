import { type Address, addressText } from '@samsa/base'
import { ErrorCode, metadataApi, metadataRequest, metadataRequestTopic } from '@samsa/protocol'
import type { ClientConnection } from '../connection/client-connection.ts'
import { ClientError } from '../errors.ts'
import { BrokerConnections, type Purpose } from './broker-connections.ts'
import { ClusterMetadata, type KnownTopic } from './cluster-metadata.ts'
import { firstToSucceed } from './first-to-succeed.ts'
import { clusterSettings, type ClusterOptions, type ClusterSettings } from './options.ts'
import { isRetriable, refusal, retryWaitMs, withRetries } from './retry.ts'

/** A broker that has not answered by then is not the only one that is asked. */
const PATIENCE_MS = 1000

/** A cluster as its clients see it: who leads what, and connections to the brokers. */
export class Cluster {
  readonly settings: ClusterSettings
  readonly metadata: ClusterMetadata
  readonly #connections: BrokerConnections
  /** Topics whose metadata is kept fresh: all that were ever asked for. */
  readonly #wanted: Set<string>
  #refreshing: Promise<void> | undefined
  /** Until then what is known may be relied on, monotonic. */
  #freshUntilMs: number
  /** Tries in a row without an answer, or without a topic that is wanted. */
  #incomplete: number

  constructor(options: ClusterOptions) {
    this.settings = clusterSettings(options)
    this.metadata = new ClusterMetadata()
    this.#connections = new BrokerConnections(this.settings)
    this.#wanted = new Set()
    this.#refreshing = undefined
    this.#freshUntilMs = 0
    this.#incomplete = 0
  }

  /** Asks one broker for what is wanted. Calls that come meanwhile share the answer. */
  refresh(): Promise<void> {
    this.#refreshing ??= this.#fetchMetadata().finally(() => (this.#refreshing = undefined))
    return this.#refreshing
  }

  /** How long what is known may still be relied on; 0: it is to be asked for anew. */
  get freshForMs(): number {
    return Math.max(0, this.#freshUntilMs - this.settings.clock.monotonicMs())
  }

  /** The topic, from memory where it is known; made by the broker where that is its way. */
  async topic(name: string): Promise<KnownTopic> {
    const known = this.metadata.topic(name)
    if (known !== undefined) return known
    const what = `metadata of ${name}`
    try {
      return await withRetries(what, this.settings, async () => {
        await this.want([name])
        const topic = this.metadata.topic(name)
        if (topic !== undefined) return topic
        throw refusal(what, this.metadata.errorOf(name) || ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      })
    } catch (error) {
      this.#wanted.delete(name)
      throw error
    }
  }

  /** Resolves once a broker has answered about these topics, whether they are there or not. */
  async lookFor(names: readonly string[]): Promise<void> {
    const unknown = names.filter((name) => this.metadata.topic(name) === undefined)
    if (unknown.length === 0) return
    await withRetries(`metadata of ${unknown.join(', ')}`, this.settings, () => this.want(unknown))
  }

  /** Asks for these topics, too, from now on; resolves with an answer about them. Tries once. */
  async want(names: readonly string[]): Promise<void> {
    const isAsked = names.every((name) => this.#wanted.has(name))
    for (const name of names) this.#wanted.add(name)
    // An answer that is on its way says nothing of them.
    if (!isAsked && this.#refreshing !== undefined) await this.#refreshing.catch(() => {})
    await this.refresh()
  }

  forget(name: string): void {
    this.#wanted.delete(name)
    this.metadata.forget(name)
  }

  /** Any broker that can be reached: known ones first, then the bootstrap list. */
  async anyBroker(purpose: Purpose = 'requests'): Promise<ClientConnection> {
    const addresses = this.#addresses()
    try {
      return await firstToSucceed(
        addresses.map((address) => () => this.#connections.to(address, purpose)),
        PATIENCE_MS,
        this.settings.timers,
      )
    } catch (error) {
      throw unreached((error as AggregateError).errors as readonly ClientError[])
    }
  }

  /** Rejects with LEADER_NOT_AVAILABLE for a broker that nobody told of. */
  broker(nodeId: number, purpose: Purpose = 'requests'): Promise<ClientConnection> {
    const address = this.metadata.brokers.get(nodeId)
    if (address !== undefined) return this.#connections.to(address, purpose)
    return Promise.reject(refusal(`broker ${nodeId}`, ErrorCode.LEADER_NOT_AVAILABLE))
  }

  /** A broker that was named by an answer: a group's coordinator. */
  brokerAt(address: Address, purpose: Purpose): Promise<ClientConnection> {
    return this.#connections.to(address, purpose)
  }

  close(): void {
    this.#connections.close()
    this.settings.timers.close()
  }

  /** Each once; those that could not be reached lately come last. */
  #addresses(): readonly Address[] {
    const known = [...this.metadata.brokers.values(), ...this.settings.bootstrap]
    const byText = new Map(known.map((address) => [addressText(address), address]))
    const isFailing = (address: Address): number => Number(this.#connections.isFailing(address))
    return [...byText.values()].sort((one, other) => isFailing(one) - isFailing(other))
  }

  async #fetchMetadata(): Promise<void> {
    this.#incomplete++
    try {
      const connection = await this.anyBroker()
      const topics = [...this.#wanted].map((name) => metadataRequestTopic({ name }))
      const version = connection.versionOf(metadataApi, 12)
      const { allowsTopicCreation: allowAutoTopicCreation } = this.settings
      const request = metadataRequest({ topics, allowAutoTopicCreation })
      this.metadata.apply(await connection.send(metadataApi, version, request))
      if (this.#hasAll()) this.#incomplete = 0
    } finally {
      this.#freshUntilMs = this.settings.clock.monotonicMs() + this.#ageMsMax()
    }
  }

  #ageMsMax(): number {
    const { metadataMsMax } = this.settings
    if (this.#incomplete === 0) return metadataMsMax
    return Math.min(metadataMsMax, retryWaitMs(this.#incomplete, this.settings))
  }

  #hasAll(): boolean {
    return [...this.#wanted].every((name) => this.metadata.topic(name) !== undefined)
  }
}

/** One error for all brokers; it may be tried again where one of them may, unless one refuses the credentials. */
function unreached(errors: readonly ClientError[]): ClientError {
  const refused = errors.find(({ code }) => code === 'CLIENT_AUTHENTICATION_FAILED')
  if (refused !== undefined) return refused
  const first = errors.find(isRetriable) ?? errors[0]!
  if (errors.length === 1) return first
  const reasons = errors.map(({ message }) => message).join(' ')
  return new ClientError(first.code, `no broker can be reached. ${reasons}`, 0, { cause: first })
}
