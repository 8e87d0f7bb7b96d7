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
  /** Fresh at every start of the process. */
  readonly incarnationId: Uuid
  /** What other nodes are told to dial. */
  readonly endpoints: readonly EndpointImage[]
}

/**
 * Has the metadata say where this controller is and what it can run (KIP-919): whenever the image has no
 * registration of this life of it, and `metadata.version` has a place for one.
 */
export class ControllerRegistrar implements MetadataPublisher {
  readonly name = 'controller registration'
  readonly #options: ControllerRegistrarOptions
  #isAsking: boolean
  /** This life of the controller was known once. */
  #wasRegistered: boolean
  /** Another process has registered since. */
  #isReplaced: boolean
  #image: MetadataImage | undefined

  constructor(options: ControllerRegistrarOptions) {
    this.#options = options
    this.#isAsking = false
    this.#wasRegistered = false
    this.#isReplaced = false
    this.#image = undefined
  }

  publish(_delta: MetadataDelta, image: MetadataImage): void {
    this.#image = image
    this.#registerWhereNeeded()
  }

  /** Whether the image has this life of the controller, or no place for it. */
  isRegistered({ cluster, features }: MetadataImage): boolean {
    const { incarnationId, nodeId } = this.#options
    if (!hasControllerRegistration(features.metadataVersion)) return true
    return cluster.controllers.get(nodeId)?.incarnationId === incarnationId
  }

  #registerWhereNeeded(): void {
    const [image, { nodeId }] = [this.#image, this.#options]
    // Before the first level is committed there is nobody to register with.
    if (image === undefined || image.features.metadataVersion === 0) return
    if (this.isRegistered(image)) this.#wasRegistered = true
    else if (this.#wasRegistered && image.cluster.controllers.has(nodeId)) this.#giveWay()
    else if (!this.#isAsking) this.#register()
  }

  /** Two processes that both insist would fill the metadata log. */
  #giveWay(): void {
    if (this.#isReplaced) return
    this.#isReplaced = true
    const { logger, nodeId } = this.#options
    logger.log('error', `another controller runs with node.id=${nodeId}: stop one of the two`)
  }

  #register(): void {
    this.#isAsking = true
    void this.#ask().finally(() => {
      this.#isAsking = false
    })
  }

  async #ask(): Promise<void> {
    const { channel, logger } = this.#options
    // Once all have been told of the change that brought it here.
    await Promise.resolve()
    const response = await channel.ask(controllerRegistrationApi, this.#request()).toPromise()
    const { errorCode = ErrorCode.REQUEST_TIMED_OUT, errorMessage = null } = response ?? {}
    // The next change of the metadata tries again.
    if (errorCode !== ErrorCode.NONE) {
      logger.log('warn', 'this controller is not registered', { errorCode, errorMessage })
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
