import type { MetadataDelta, MetadataImage, MetadataPublisher } from '@samsa/metadata'

interface Waiting {
  readonly holds: (image: MetadataImage) => boolean
  readonly resolve: () => void
}

/**
 * Lets callers wait until the metadata image satisfies a condition. Register it as the last metadata subscriber, so
 * that the others have applied a change before a caller resumes.
 */
export class ImageConditions implements MetadataPublisher {
  readonly name = 'conditions'
  #image: MetadataImage | undefined = undefined
  #waiting: readonly Waiting[] = []

  publish(_delta: MetadataDelta, image: MetadataImage): void {
    this.#image = image
    if (this.#waiting.length === 0) return
    const met = this.#waiting.filter(({ holds }) => holds(image))
    if (met.length === 0) return
    this.#waiting = this.#waiting.filter((waiting) => !met.includes(waiting))
    for (const { resolve } of met) resolve()
  }

  /** Resolves once the metadata image satisfies `holds`, immediately if it already does. */
  when(holds: (image: MetadataImage) => boolean): Promise<void> {
    if (this.#image !== undefined && holds(this.#image)) return Promise.resolve()
    return new Promise((resolve) => {
      this.#waiting = [...this.#waiting, { holds, resolve }]
    })
  }
}
