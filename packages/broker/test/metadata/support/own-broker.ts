import { Completion, type Uuid } from '@samsa/base'
import {
  allocateProducerIds,
  beginControlledShutdown,
  type ControllerOperation,
  fenceBroker,
  noProducerIds,
  type ProducerIdsBlock,
  registerBroker,
  registerController,
  supportedFeatures,
  unfenceBroker,
} from '@samsa/metadata'
import type { NodeMetadata } from '../../../src/node/node-metadata.ts'
import { SELF } from './ids.ts'

/** A fake broker for tests, which registers directly with the controller on the same node. */
export class OwnBroker {
  brokerEpoch: number
  readonly #metadata: NodeMetadata

  constructor(metadata: NodeMetadata) {
    this.brokerEpoch = -1
    this.#metadata = metadata
  }

  /** Registers the test node as a controller and as a fenced broker. */
  async register(
    directoryId: Uuid,
    incarnationId: Uuid,
    previousBrokerEpoch: number,
  ): Promise<void> {
    const endpoint = { host: 'localhost', securityProtocol: 0 }
    const controller = registerController({
      controllerId: SELF,
      incarnationId,
      endpoints: [{ ...endpoint, name: 'CONTROLLER', port: 9093 }],
      features: supportedFeatures,
    })
    const broker = registerBroker({
      brokerId: SELF,
      incarnationId,
      endpoints: [{ ...endpoint, name: 'PLAINTEXT', port: 9092 }],
      features: supportedFeatures,
      rack: null,
      directories: [directoryId],
      previousBrokerEpoch,
    })
    const [, brokerEpoch] = await Promise.all([this.#run(controller), this.#run(broker)])
    this.brokerEpoch = brokerEpoch
  }

  unfence(): Promise<void> {
    return this.#run(unfenceBroker(SELF))
  }

  async fence(): Promise<void> {
    await this.#run(beginControlledShutdown(SELF))
    await this.#run(fenceBroker(SELF))
  }

  allocateProducerIds(): Promise<ProducerIdsBlock> {
    return this.#run(allocateProducerIds(SELF, this.brokerEpoch), noProducerIds)
  }

  /** Runs a controller operation. Rejects if the metadata log fails first. */
  #run<Response>(
    operation: ControllerOperation<Response>,
    refuse: (errorCode: number) => Response = (errorCode) => {
      throw new Error(`${operation.name} failed with error code ${errorCode}`)
    },
  ): Promise<Response> {
    const { response } = this.#metadata.controller.submit(operation, refuse)
    const later = response instanceof Completion ? response : Completion.of(response)
    return this.#metadata.orFailed(later.toPromise())
  }
}
