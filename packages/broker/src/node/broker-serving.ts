import { CONSUMER_OFFSETS, TRANSACTION_STATE } from '@samsa/protocol'
import type { Address, Offset } from '@samsa/base'
import { TurnQueue } from '@samsa/base'
import { selectsByRack } from '@samsa/config'
import type { LogManager, PartitionLog } from '@samsa/log'
import {
  blocksThroughChannel,
  createGroupCoordinator,
  ProducerIdAllocator,
  type RunningGroupCoordinator,
  TransactionCoordinator,
} from '@samsa/coordinator'
import { Dispatcher, type NetworkThreads } from '@samsa/network'
import {
  createFetchSessions,
  createFollowers,
  createReplicaManager,
  fetchLimitsOf,
  type FetchSessionCache,
  type LocalReplicaManager,
  type RunningFollowers,
} from '@samsa/replica'
import { StreamsTopicCreator } from '../handler-support/streams-topic-creator.ts'
import { TopicCreationFailureLog } from '../handler-support/topic-creation-failure-log.ts'
import { controllerOfBroker } from '../handler-support/remote-controller.ts'
import type { NodeServices } from '../handlers/services.ts'
import { brokerHandlers, telemetryHandlers } from '../handlers/table.ts'
import type { ServedParts } from '../metrics/watched-node.ts'
import { EnvelopeForwarder } from '../quorum/envelope-forwarder.ts'
import { limitToVoters } from '../quorum/forwarded-versions.ts'
import type { LeaderChannel } from '../quorum/leader-channel.ts'
import { ClientTelemetry } from '../telemetry/client-telemetry.ts'
import {
  abortingEarlierTransactions,
  appendMarkers,
  type MarkerServices,
} from '../transactions/append-markers.ts'
import type { BrokerChannelOptions } from '../channel/broker-channel.ts'
import { MarkerSender } from '../transactions/marker-sender.ts'
import { PartitionVerifier } from '../transactions/partition-verifier.ts'
import { brokerSettingsOf } from './limits.ts'
import type { DirectoryReports } from './directory-reports.ts'
import { Listeners, servedBy, sharedServicesOf } from './listeners.ts'
import { describeSharedAddress } from '../registration/reach-check.ts'
import { connectThrough, createNetworkThreads } from './network-threads.ts'
import type { NodeParts } from './node-parts.ts'
import type { ReplicaRecovery } from './replica-recovery.ts'
import { ShareServing } from './share-serving.ts'
import type { Tiering } from './tiering.ts'

export interface BrokerServingOptions {
  /** The log manager, with all logs loaded. */
  readonly logs: LogManager
  readonly reports: DirectoryReports
  readonly recovery: ReplicaRecovery
  readonly tiering: Tiering | undefined
  readonly brokerEpoch: () => number
  readonly isStarting: () => boolean
  /** The channel on which client requests are forwarded to the controller. */
  readonly toController: LeaderChannel
  /** Separate channel for AlterPartition, so that ISR changes and client requests do not block each other. */
  readonly partitionsToController: LeaderChannel
}

/** The client-facing part of a broker: replicas, the coordinators and the listeners. */
export class BrokerServing {
  readonly replicas: LocalReplicaManager
  readonly #threads: NetworkThreads | undefined
  readonly #followers: RunningFollowers
  readonly #parts: NodeParts
  readonly #options: BrokerServingOptions
  readonly #groups: RunningGroupCoordinator
  readonly #share: ShareServing
  readonly #topicCreationFailures: TopicCreationFailureLog
  readonly #producerIds: ProducerIdAllocator
  readonly #markers: MarkerSender
  readonly #transactions: TransactionCoordinator
  readonly #markerServices: MarkerServices
  readonly #verifier: PartitionVerifier
  readonly #listeners: Listeners
  readonly #sessions: FetchSessionCache
  readonly #telemetry: ClientTelemetry

  constructor(parts: NodeParts, options: BrokerServingOptions) {
    const { doors, loggers, nodeConfig, tools, wheel } = parts
    this.#parts = parts
    this.#options = options
    this.#threads = createNetworkThreads(parts)
    this.#followers = this.#createFollowers()
    this.replicas = this.#createReplicas()
    this.#topicCreationFailures = new TopicCreationFailureLog(
      doors.clock,
      loggers.get('kafka.server'),
    )
    this.#share = this.#createShare()
    this.#groups = createGroupCoordinator({
      budget: parts.budget,
      clock: doors.clock,
      random: doors.random,
      wheel,
      logger: loggers.get('kafka.coordinator.group'),
      tools,
      config: nodeConfig,
      shareState: this.#share.state,
    })
    this.replicas.subscribe(CONSUMER_OFFSETS, this.#groups)
    const { toController, brokerEpoch } = options
    this.#producerIds = new ProducerIdAllocator({
      ...blocksThroughChannel(toController, parts.nodeId, brokerEpoch),
      clock: doors.clock,
      getAllocatedEnd: () => parts.metadata.reader.image().nextProducerId,
    })
    this.#markerServices = {
      groups: this.#groups,
      replicas: this.replicas,
      logger: loggers.get('kafka.coordinator.transaction'),
    }
    this.#markers = new MarkerSender(this.#channelOptions('txn'), wheel, (request) =>
      appendMarkers(request, this.#markerServices),
    )
    this.#transactions = new TransactionCoordinator({
      budget: parts.budget,
      clock: doors.clock,
      wheel,
      logger: loggers.get('kafka.coordinator.transaction'),
      tools,
      config: nodeConfig,
      producerIds: this.#producerIds,
      markers: this.#markers,
    })
    this.replicas.subscribe(TRANSACTION_STATE, this.#transactions)
    this.#verifier = new PartitionVerifier(this.#channelOptions('txn'), {
      config: nodeConfig,
      wheel,
      metadata: parts.metadata.reader,
      transactions: this.#transactions,
    })
    this.#sessions = this.#createSessions()
    this.#telemetry = this.#createTelemetry()
    this.#listeners = this.#createListeners()
  }

  /** The node's components that expose metrics. */
  get watched(): ServedParts {
    return {
      followers: this.#followers,
      groups: this.#groups,
      markers: this.#markers,
      networkThreads: this.#threads,
      recovery: this.#options.recovery,
      replicas: this.replicas,
      sessions: this.#sessions,
      share: this.#share,
      telemetry: this.#telemetry,
      tiering: this.#options.tiering,
      transactions: this.#transactions,
      verifier: this.#verifier,
    }
  }

  get listeners(): Listeners {
    return this.#listeners
  }

  get addresses(): ReadonlyMap<string, Address> {
    return this.#listeners.server.addresses
  }

  highWatermark(log: PartitionLog): Offset | undefined {
    return this.replicas.highWatermark(log)
  }

  /**
   * Subscribes the replica manager and the coordinators to metadata updates. Resolves when the logs of all
   * partitions on this node are open.
   */
  async open(): Promise<void> {
    const { reader } = this.#parts.metadata
    const share = this.#share
    // The share coordinator needs the new image before the replica manager makes it load a partition.
    reader.subscribe(share.coordinator)
    reader.subscribe(this.replicas)
    if (this.#options.tiering !== undefined) reader.subscribe(this.#options.tiering)
    reader.subscribe(share.state)
    reader.subscribe(share.deadLetters)
    reader.subscribe(share.partitions)
    reader.subscribe(share.logStarts)
    reader.subscribe({ name: 'end offsets', publish: () => share.endOffsets.dropFencedBrokers() })
    reader.subscribe(this.#groups)
    reader.subscribe(this.#transactions)
    reader.subscribe(this.#markers)
    reader.subscribe(this.#verifier)
    await this.replicas.whenSettled()
  }

  async close(): Promise<void> {
    this.#share.partitions.beginShutdown()
    await this.#listeners.close()
    this.#transactions.close()
    this.#markers.close()
    this.#verifier.close()
    this.#groups.close()
    this.#share.close()
    this.#followers.close()
    this.#options.toController.close()
    this.#options.partitionsToController.close()
    await this.#threads?.close()
  }

  #channelOptions(purpose: BrokerChannelOptions['purpose']): BrokerChannelOptions {
    const { config, doors, loggers, metadata, nodeId, security } = this.#parts
    return {
      nodeId,
      purpose,
      net: doors.net,
      clock: doors.clock,
      logger: loggers.get(`kafka.coordinator.${purpose === 'txn' ? 'transaction' : 'group'}`),
      security: security.toListener(config.interBrokerListenerName),
      listenerName: config.interBrokerListenerName,
      image: () => metadata.reader.image(),
    }
  }

  #createReplicas(): LocalReplicaManager {
    const parts = this.#parts
    const options = this.#options
    const { doors, loggers, nodeConfig, tools, wheel } = parts
    return createReplicaManager({
      ...doors,
      wheel,
      logger: loggers.get('kafka.server.ReplicaManager'),
      stateChangeLogger: loggers.get('state.change.logger'),
      tools,
      nodeId: parts.nodeId,
      logs: options.logs,
      topicConfigs: nodeConfig.topics,
      onOpened: (log) => options.reports.placed(log),
      onStopped: () => this.#sessions.releaseStoppedSoon(),
      followers: this.#followers,
      tiering: options.tiering,
      controller: {
        channel: options.partitionsToController,
        brokerEpoch: options.brokerEpoch,
      },
      replicaLagMsMax: brokerSettingsOf(nodeConfig).replicaLagMsMax,
    })
  }

  #createShare(): ShareServing {
    const { loggers, metadata, nodeConfig } = this.#parts
    const { logs } = this.#options
    return new ShareServing(this.#parts, logs, this.replicas, this.#channelOptions('share'), {
      config: nodeConfig,
      logger: loggers.get('kafka.server'),
      metadata: metadata.reader,
      topicCreationFailures: this.#topicCreationFailures,
      toController: this.#options.toController,
    })
  }

  #createFollowers(): RunningFollowers {
    const { config, doors, loggers, metadata, nodeConfig, nodeId, tools, wheel } = this.#parts
    const { interBrokerListenerName } = config
    const { incomplete, truncator } = this.#options.recovery
    return createFollowers({
      ...doors,
      net: connectThrough(this.#threads, doors.net),
      memory: this.#parts.memory,
      wheel,
      logger: loggers.get('kafka.server.ReplicaManager'),
      security: this.#parts.security.toListener(interBrokerListenerName),
      checksum: tools.checksum,
      config: nodeConfig,
      nodeId,
      truncator,
      tier: this.#options.tiering?.tier,
      markIncomplete: ({ topicId, partition }, needsRecopy) =>
        incomplete.add(topicId, partition, needsRecopy),
      hasUnknownEpochs: ({ topicId, partition }) => incomplete.hasUnknownEpochs(topicId, partition),
      needsRecopy: ({ topicId, partition }) => incomplete.needsRecopy(topicId, partition),
      brokerEpoch: this.#options.brokerEpoch,
      isInSync: ({ topicId, partition }) => {
        const image = metadata.reader.image().topics.byId(topicId)?.partitions[partition]
        return image?.isr.includes(nodeId) === true
      },
      addressConflictOf: (id) => {
        const { cluster } = metadata.reader.image()
        const endpoints = cluster.brokers.get(id)?.endpoints ?? []
        return describeSharedAddress(cluster, interBrokerListenerName, endpoints)
      },
      isElectable: ({ topicId, partition }) => {
        const image = metadata.reader.image().topics.byId(topicId)?.partitions[partition]
        return (
          image !== undefined && [...image.isr, ...image.eligibleLeaderReplicas].includes(nodeId)
        )
      },
      addressOf: (id) =>
        metadata.reader
          .image()
          .cluster.brokers.get(id)
          ?.endpoints.find(({ name }) => name === interBrokerListenerName),
    })
  }

  #createListeners(): Listeners {
    const parts = this.#parts
    const { intercept, metadata, quotas, requests } = parts
    const { config } = parts.dynamicListeners
    const omitted = this.#telemetry.isEnabled ? [] : telemetryHandlers
    const handlers = brokerHandlers.filter((handler) => !omitted.includes(handler))
    const { apiVersions: served, table } = servedBy(handlers, parts)
    const apiVersions = limitToVoters(
      served,
      () => metadata.reader.image(),
      () => metadata.raft.voters(),
    )
    const services = { ...this.#services(), apiVersions }
    const forwarder = new EnvelopeForwarder(services, metadata.raft, this.#options.toController)
    const dispatcher = new Dispatcher(table, services, {
      metrics: requests,
      clients: parts.diagnostics.clients,
      intercept,
      forwarder,
      quotas,
      memory: parts.budget,
    })
    const endpoints = config.listeners.filter(({ isController }) => !isController)
    return new Listeners(parts, endpoints, dispatcher, this.#threads)
  }

  #createSessions(): FetchSessionCache {
    const { doors, nodeConfig, wheel } = this.#parts
    return createFetchSessions({
      replicas: this.replicas,
      clock: doors.clock,
      random: doors.random,
      wheel,
      turns: new TurnQueue(),
      limits: fetchLimitsOf(nodeConfig),
      account: this.#parts.budget.accounts.sessions,
      slotsMax: nodeConfig.number('max.incremental.fetch.session.cache.slots'),
      selectsByRack: selectsByRack(nodeConfig.startup.parsed),
      throttledBytesPerSecond: () => nodeConfig.number('leader.replication.throttled.rate'),
    })
  }

  #createTelemetry(): ClientTelemetry {
    const { doors, loggers, metadata, nodeConfig, tools } = this.#parts
    return new ClientTelemetry({
      clock: doors.clock,
      random: doors.random,
      logger: loggers.get('kafka.server'),
      config: nodeConfig,
      metadata: metadata.reader,
      compression: tools.compression,
    })
  }

  #services(): Omit<NodeServices, 'apiVersions'> {
    const parts = this.#parts
    const { logs, recovery, toController } = this.#options
    const shared = sharedServicesOf(parts)
    return {
      ...shared,
      controller: controllerOfBroker(shared),
      replicas: this.replicas,
      logs,
      recovery,
      tiering: this.#options.tiering,
      fetchSessions: this.#sessions,
      producerIds: this.#producerIds,
      groups: this.#groups,
      transactions: this.#transactions,
      shareCoordinator: this.#share.coordinator,
      shares: this.#share.partitions,
      endOffsets: this.#share.endOffsets,
      logStarts: this.#share.logStarts,
      telemetry: this.#telemetry,
      verifier: abortingEarlierTransactions(this.#verifier, this.#markerServices),
      isStarting: this.#options.isStarting,
      streamsTopics: new StreamsTopicCreator(parts.doors.clock, parts.loggers.get('kafka.server')),
      topicCreationFailures: this.#topicCreationFailures,
      toController,
    }
  }
}
