import {
  BrokerError,
  canonicalIp,
  type Clock,
  type Logger,
  LogThrottle,
  METADATA_TOPIC_ID,
  type Random,
  type Uuid,
  ZERO_UUID,
} from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import type { MetadataReader } from '@samsa/metadata'
import type { ConnectionInfo } from '@samsa/network'
import {
  CODEC_GZIP,
  CODEC_LZ4,
  CODEC_SNAPPY,
  CODEC_ZSTD,
  codecName,
  type Compression,
  DecompressedTooLargeError,
  ErrorCode,
  type GetTelemetrySubscriptionsResponse,
  getTelemetrySubscriptionsResponse,
  type PushTelemetryRequest,
} from '@samsa/protocol'
import { ClientMetricsStore, type PushingClient } from './client-metrics-store.ts'
import { OtlpTooLargeError, readMetrics } from './otlp.ts'
import { buildSeries, POINTS_MAX } from './series.ts'
import { ALL_METRICS, type ClientSubscription, Subscriptions } from './subscriptions.ts'

export interface TelemetryOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly random: Pick<Random, 'uuid'>
  readonly logger: Logger
  readonly config: Pick<NodeConfig, 'number'>
  readonly metadata: Pick<MetadataReader, 'image'>
  readonly compression: Pick<Compression, 'decompress'>
}

export interface TelemetrySender {
  readonly connection: Pick<
    ConnectionInfo,
    'principal' | 'remote' | 'softwareName' | 'softwareVersion'
  >
  readonly clientId: string | null
}

/** The state of one client instance on one connection. It is replaced when any subscription changes. */
interface Instance {
  readonly subscription: ClientSubscription
  /** The result of `Subscriptions.refresh` for which the subscription is current. */
  readonly version: object
  /** When the last request that was not throttled arrived. */
  acceptedMs: number
  /** The first push after a subscription request comes after a random part of the interval, so it is never throttled. */
  mayPushNow: boolean
  /** True after an error that makes a client request its subscription again. */
  maySubscribeNow: boolean
  isTerminated: boolean
}

/** A client uses the first. Older Java clients fail if that is zstd and they cannot load its native library. */
const codecs: readonly number[] = [CODEC_GZIP, CODEC_ZSTD, CODEC_LZ4, CODEC_SNAPPY]
const reservedIds: readonly Uuid[] = [ZERO_UUID, METADATA_TOPIC_ID]
/** A client has one instance ID. Only a proxy sends several on one connection. */
const CONNECTION_INSTANCES_MAX = 16
/** Metrics stay for three push intervals, and long enough for a scrape to see the last push of a client that has ended. */
const RETENTION_INTERVALS = 3
const RETENTION_MS_MIN = 60_000
const LOG_INTERVAL_MS = 300_000

/** Tells clients which metrics to push, and keeps the latest that they have pushed (KIP-714). */
export class ClientTelemetry {
  /** If false, the node does not serve the two APIs. */
  readonly isEnabled: boolean
  readonly store: ClientMetricsStore
  /** The number of accepted pushes that were not stored whole. */
  partialCount = 0
  readonly #options: TelemetryOptions
  readonly #subscriptions: Subscriptions
  readonly #logThrottle: LogThrottle
  /** As in Apache Kafka, an instance's state ends with its connection. */
  readonly #instances = new WeakMap<object, Map<Uuid, Instance>>()

  constructor(options: TelemetryOptions) {
    const { clock, config, logger } = options
    const bytesMax = config.number('samsa.client.metrics.bytes.max')
    this.isEnabled = bytesMax > 0
    this.store = new ClientMetricsStore(clock, bytesMax)
    this.#options = options
    this.#subscriptions = new Subscriptions(logger)
    this.#logThrottle = new LogThrottle(clock, LOG_INTERVAL_MS)
  }

  subscribe(requestedId: Uuid, sender: TelemetrySender): GetTelemetrySubscriptionsResponse {
    const { clock, config, random } = this.#options
    const clientInstanceId = requestedId === ZERO_UUID ? random.uuid() : requestedId
    const instance = this.#findInstance(clientInstanceId, sender)
    const { id, intervalMs, metrics } = instance.subscription
    if (this.#isDue(instance)) {
      instance.acceptedMs = clock.monotonicMs()
      instance.mayPushNow = true
    } else if (!instance.maySubscribeNow)
      return getTelemetrySubscriptionsResponse({ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED })
    instance.maySubscribeNow = false
    return getTelemetrySubscriptionsResponse({
      clientInstanceId,
      subscriptionId: id,
      acceptedCompressionTypes: [...codecs],
      pushIntervalMs: intervalMs,
      telemetryMaxBytes: config.number('telemetry.max.bytes'),
      deltaTemporality: true,
      requestedMetrics: [...metrics],
    })
  }

  /** Returns the error code of the response. */
  push(request: PushTelemetryRequest, sender: TelemetrySender): number {
    if (reservedIds.includes(request.clientInstanceId)) return ErrorCode.INVALID_REQUEST
    const instance = this.#findInstance(request.clientInstanceId, sender)
    const errorCode = this.#admit(request, instance)
    instance.isTerminated = request.terminating
    instance.maySubscribeNow =
      errorCode === ErrorCode.UNKNOWN_SUBSCRIPTION_ID ||
      errorCode === ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
    if (errorCode !== ErrorCode.NONE) return errorCode
    const client = describeClient(request.clientInstanceId, sender)
    const bytesMax = this.#options.config.number('telemetry.max.bytes')
    if ((request.metrics?.length ?? 0) > bytesMax) return this.#rejectAsTooLarge(client, bytesMax)
    try {
      const { subscription } = instance
      if (subscription.metrics.length > 0) this.#store(request, client, subscription, bytesMax)
      return ErrorCode.NONE
    } catch (error) {
      if (error instanceof DecompressedTooLargeError || error instanceof OtlpTooLargeError)
        return this.#rejectAsTooLarge(client, bytesMax)
      if (!(error instanceof BrokerError)) throw error
      this.#warn('rejected invalid client metrics', client, { reason: error.message })
      return ErrorCode.INVALID_RECORD
    }
  }

  /** Checks a push in Apache Kafka's order. Even one that fails a later check starts a new interval. */
  #admit(request: PushTelemetryRequest, instance: Instance): number {
    if (instance.isTerminated) return ErrorCode.INVALID_REQUEST
    if (instance.mayPushNow || this.#isDue(instance)) {
      instance.acceptedMs = this.#options.clock.monotonicMs()
      instance.mayPushNow = false
    } else if (!request.terminating) return ErrorCode.THROTTLING_QUOTA_EXCEEDED
    if (request.subscriptionId !== instance.subscription.id)
      return ErrorCode.UNKNOWN_SUBSCRIPTION_ID
    const isKnown = codecName(request.compressionType) !== undefined
    return isKnown ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
  }

  #store(
    { compressionType, metrics, terminating }: PushTelemetryRequest,
    client: PushingClient,
    { intervalMs, metrics: prefixes }: ClientSubscription,
    bytesMax: number,
  ): void {
    const isEmpty = metrics === null || metrics.length === 0
    const { compression } = this.#options
    const pushedMetrics = isEmpty
      ? []
      : readMetrics(compression.decompress(compressionType, metrics, bytesMax))
    const isRequested = (name: string): boolean =>
      prefixes.some((prefix) => prefix === ALL_METRICS || name.startsWith(prefix))
    const pushed = buildSeries(pushedMetrics, isRequested, this.store.seriesOf(client))
    const retentionMs = Math.max(
      RETENTION_MS_MIN,
      terminating ? 0 : RETENTION_INTERVALS * intervalMs,
    )
    const isStored = this.store.put(client, pushed, retentionMs)
    if (isStored && !pushed.isPartial) return
    this.partialCount++
    if (isStored) {
      const advice = `subscribe to fewer metrics; a push may have ${POINTS_MAX} data points of gauges and sums`
      this.#warn('dropped some client metrics', client, { advice })
    } else {
      const advice =
        'subscribe to fewer metrics or clients, or raise samsa.client.metrics.bytes.max'
      this.#warn('dropped client metrics, because their memory is full', client, { advice })
    }
  }

  /** Unlike after INVALID_RECORD, a Java client goes on pushing after this error. */
  #rejectAsTooLarge(client: PushingClient, bytesMax: number): number {
    const advice = 'subscribe to fewer metrics, or raise telemetry.max.bytes'
    this.#warn('rejected client metrics that are too large', client, { bytesMax, advice })
    return ErrorCode.TELEMETRY_TOO_LARGE
  }

  #isDue({ acceptedMs, subscription }: Instance): boolean {
    return this.#options.clock.monotonicMs() - acceptedMs >= subscription.intervalMs
  }

  #findInstance(id: Uuid, { clientId, connection }: TelemetrySender): Instance {
    const instances = this.#instances.get(connection) ?? new Map<Uuid, Instance>()
    const known = instances.get(id)
    const version = this.#subscriptions.refresh(this.#options.metadata.image())
    if (known?.version === version) return known
    const { host, port } = connection.remote
    const subscription = this.#subscriptions.select(id, {
      client_instance_id: id,
      client_id: clientId,
      client_software_name: connection.softwareName,
      client_software_version: connection.softwareVersion,
      client_source_address: canonicalIp(host) ?? host,
      client_source_port: String(port),
    })
    const instance: Instance = {
      subscription,
      version,
      acceptedMs: -Infinity,
      mayPushNow: true,
      maySubscribeNow: false,
      isTerminated: false,
    }
    this.#instances.set(connection, instances.set(id, instance))
    if (instances.size > CONNECTION_INSTANCES_MAX) instances.delete(instances.keys().next().value!)
    return instance
  }

  #warn(message: string, { clientId, user }: PushingClient, fields: object): void {
    if (this.#logThrottle.take(message))
      this.#options.logger.log('warn', message, { clientId, user, ...fields })
  }
}

function describeClient(
  instanceId: Uuid,
  { clientId, connection }: TelemetrySender,
): PushingClient {
  const { principal, softwareName, softwareVersion } = connection
  return {
    instanceId,
    user: principal.name,
    clientId: clientId ?? '',
    softwareName,
    softwareVersion,
  }
}
