import type { MetadataImage } from './image.ts'
import type { MetadataDelta } from './delta.ts'

/** Receives every committed metadata change, in order, on the node's event loop. Must not block. */
export interface MetadataPublisher {
  readonly name: string
  publish(delta: MetadataDelta, image: MetadataImage): void
}

/** Access to the latest committed metadata that this node has replayed. */
export interface MetadataReader {
  image(): MetadataImage
  /**
   * Subscribes to metadata changes. The subscriber first receives the current state as one delta from the empty
   * image.
   */
  subscribe(publisher: MetadataPublisher): void
}
