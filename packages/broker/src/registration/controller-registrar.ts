import type { Logger, NodeId, Uuid } from '@samsa/base'
import {
  type ControllerChannel,
  type EndpointImage,
  hasControllerRegistration,
  type MetadataDelta,
  type MetadataImage,
  type MetadataPublisher,
  registeredFeatures,
} from '@samsa/metadata'
import {
  controllerRegistrationApi,
  controllerRegistrationRequest,
  type ControllerRegistrationRequest,
  ErrorCode,
} from '@samsa/protocol'

export interface ControllerRegistrarOptions {
  readonly nodeId: NodeId
  readonly logger: Logger
  readonly channel: ControllerChannel
  /** Random id, generated at every process start. */
  readonly incarnationId: Uuid
  /** The advertised controller listeners. */
  readonly endpoints: readonly EndpointImage[]
}

/**
 * Registers this controller's listeners and features (KIP-919) whenever the metadata image lacks a registration of
 * this incarnation and `metadata.version` supports one.
 */
export class ControllerRegistrar implements MetadataPublisher {
  readonly name = 'controller registration'
  readonly #options: ControllerRegistrarOptions
  #isInFlight = false
  /** Whether this controller process has been registered at some point. */
  #wasRegistered = false
  /** Whether another process has since registered with this node id. */
  #isReplaced = false
  #image: MetadataImage | undefined = undefined

  constructor(options: ControllerRegistrarOptions) {
    this.#options = options
  }

  publish(_delta: MetadataDelta, image: MetadataImage): void {
    this.#image = image
    this.#registerIfNeeded()
  }

  /**
   * Whether the metadata image has the registration of this controller process. Also true if the `metadata.version`
   * is too old for controllers to register.
   */
  isRegistered({ cluster, features }: MetadataImage): boolean {
    const { incarnationId, nodeId } = this.#options
    if (!hasControllerRegistration(features.metadataVersion)) return true
    return cluster.controllers.get(nodeId)?.incarnationId === incarnationId
  }

  #registerIfNeeded(): void {
    const [image, { nodeId }] = [this.#image, this.#options]
    // There is no active controller to register with until `metadata.version` is committed.
    if (image === undefined || image.features.metadataVersion === 0) return
    if (this.isRegistered(image)) this.#wasRegistered = true
    else if (this.#wasRegistered && image.cluster.controllers.has(nodeId)) this.#onReplaced()
    else if (!this.#isInFlight) this.#register()
  }

  /**
   * Stops registering after another process has taken this node id. If both kept registering, they would fill the
   * metadata log.
   */
  #onReplaced(): void {
    if (this.#isReplaced) return
    this.#isReplaced = true
    const { logger, nodeId } = this.#options
    logger.log('error', `another controller is running with node.id=${nodeId}: stop one of the two`)
  }

  #register(): void {
    this.#isInFlight = true
    void this.#send().finally(() => {
      this.#isInFlight = false
    })
  }

  async #send(): Promise<void> {
    const { channel, logger } = this.#options
    // Defer the request until the other metadata subscribers have seen the change that triggered this registration.
    await Promise.resolve()
    const response = await channel.send(controllerRegistrationApi, this.#request()).toPromise()
    const { errorCode = ErrorCode.REQUEST_TIMED_OUT, errorMessage = null } = response ?? {}
    // A failed registration is retried on the next metadata change.
    if (errorCode !== ErrorCode.NONE) {
      logger.log('warn', 'controller registration failed', { errorCode, errorMessage })
    }
  }

  #request(): ControllerRegistrationRequest {
    const { endpoints, incarnationId, nodeId } = this.#options
    return controllerRegistrationRequest({
      controllerId: nodeId,
      incarnationId,
      zkMigrationReady: false,
      listeners: endpoints.map((it) => ({ ...it, unknownTaggedFields: null })),
      features: registeredFeatures.map(({ name, min, max }) => ({
        name,
        minSupportedVersion: min,
        maxSupportedVersion: max,
        unknownTaggedFields: null,
      })),
    })
  }
}
