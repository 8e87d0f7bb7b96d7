/**
 * Checks the images that a resource specifies. Only Samsa's image accepts the arguments that the operator passes to
 * its containers.
 */
import type { ClusterPlan, Warn } from './plan.ts'
import type { ModelSettings } from './settings.ts'

/** Matches Strimzi's image repositories in any registry, because they are often mirrored. */
const STRIMZI_REPOSITORY = /(^|\/)(strimzi\/(kafka|kafka-bridge|operator)|amq-streams\/[\w-]+)$/
/** Matches Strimzi's image repositories in mirrors that flatten nested paths. */
const FLATTENED_REPOSITORY = /strimzi[-_.](kafka|kafka-bridge|operator)$/
/** Matches Strimzi's tags, such as `0.45.0-kafka-3.9.0`. Mirrors and derived images usually keep the tag. */
const STRIMZI_TAG = /^(latest|(0\.\d\d|[1-9]\d*\.\d+)\.\d+(-rc\d+)?)-kafka-\d+\.\d+\.\d+/

function parseImage(image: string): { readonly repository: string; readonly tag: string } {
  const [, repository = '', tag = ''] = /^(.*?)(?::([\w.-]+))?(?:@.*)?$/.exec(image) ?? []
  return { repository, tag }
}

export function isSamsaImage(image: string, settings: ModelSettings): boolean {
  const { repository } = parseImage(image)
  return repository === parseImage(settings.image).repository || /samsa[^/]*$/.test(repository)
}

/** Whether an image is in one of Strimzi's repositories or a mirror of one, as opposed to derived from such an image. */
export function isStockStrimziImage(image: string): boolean {
  const { repository } = parseImage(image)
  return STRIMZI_REPOSITORY.test(repository) || FLATTENED_REPOSITORY.test(repository)
}

export function isStrimziImage(image: string, settings: ModelSettings): boolean {
  const { repository, tag } = parseImage(image)
  if (STRIMZI_REPOSITORY.test(repository)) return true
  if (isSamsaImage(image, settings)) return false
  return FLATTENED_REPOSITORY.test(repository) || STRIMZI_TAG.test(tag)
}

/** Warns of images whose names identify them neither as Samsa's nor as Strimzi's. */
export function checkImages({ spec, settings }: ClusterPlan, warn: Warn): void {
  const images = {
    'spec.kafka.image': spec.kafka.image,
    'spec.kafka.brokerRackInitImage': spec.kafka.brokerRackInitImage,
    'spec.entityOperator.topicOperator.image': spec.entityOperator?.topicOperator?.image,
    'spec.entityOperator.userOperator.image': spec.entityOperator?.userOperator?.image,
    'spec.kafkaExporter.image': spec.kafkaExporter?.image,
    'spec.cruiseControl.image': spec.cruiseControl?.image,
  }
  warnOfUnknownImages(images, settings, warn)
}

/** `images` maps field paths to their values. */
export function warnOfUnknownImages(
  images: Readonly<Record<string, string | undefined>>,
  settings: ModelSettings,
  warn: Warn,
): void {
  const unknown = Object.entries(images).filter(
    ([, image]) => image && !isSamsaImage(image, settings) && !isStrimziImage(image, settings),
  )
  if (unknown.length === 0) return
  const fields = unknown.map(([path, image]) => `${path} (${image})`).join(', ')
  warn({
    reason: 'UnknownImage',
    message:
      `These images are used unchanged, and start only if they are based on Samsa's image: ${fields}. Remove ` +
      `a field to use ${settings.image}.`,
  })
}
