import type { NodeId } from '@samsa/base'
import {
  hasDirectoryAssignment,
  type MetadataDelta,
  type MetadataImage,
  type MetadataPublisher,
} from '@samsa/metadata'

/** Makes the broker register again when a `metadata.version` upgrade allows it to register its log directories. */
export class RegistrationRenewal implements MetadataPublisher {
  readonly name = 'registration'
  readonly #nodeId: NodeId
  readonly #renew: () => void

  constructor(nodeId: NodeId, renew: () => void) {
    this.#nodeId = nodeId
    this.#renew = renew
  }

  publish({ featuresChanged }: MetadataDelta, image: MetadataImage): void {
    if (featuresChanged && this.#isIncomplete(image)) this.#renew()
  }

  #isIncomplete({ cluster, features }: MetadataImage): boolean {
    const broker = cluster.brokers.get(this.#nodeId)
    // Do nothing if the broker has not registered yet, because its registration will include its log directories
    // anyway.
    if (broker === undefined) return false
    return hasDirectoryAssignment(features.metadataVersion) && broker.directories.length === 0
  }
}
