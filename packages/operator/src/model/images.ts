/** Images that a `Kafka` names. Only Samsa's can run the arguments that the operator gives its containers. */
import type { ClusterPlan, Warn } from './plan.ts'
import type { ModelSettings } from './settings.ts'

/** In any registry, since many mirror them. */
const STRIMZI_REPOSITORY = /(^|\/)(strimzi\/(kafka|operator)|amq-streams\/[\w-]+)$/
/** Some mirrors have no nested paths. */
const FLATTENED_REPOSITORY = /strimzi[-_.](kafka|operator)$/
/** As `0.45.0-kafka-3.9.0`. Mirrors, and images built on Strimzi's, usually keep it. */
const STRIMZI_TAG = /^(latest|(0\.\d\d|[1-9]\d*\.\d+)\.\d+(-rc\d+)?)-kafka-\d+\.\d+\.\d+/

function parseImage(image: string): { readonly repository: string; readonly tag: string } {
  const [, repository = '', tag = ''] = /^(.*?)(?::([\w.-]+))?(?:@.*)?$/.exec(image) ?? []
  return { repository, tag }
}

function isSamsaImage(image: string, settings: ModelSettings): boolean {
  const { repository } = parseImage(image)
  return repository === parseImage(settings.image).repository || /samsa[^/]*$/.test(repository)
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
  }
  const unknown = Object.entries(images).filter(
    ([, image]) => image && !isSamsaImage(image, settings) && !isStrimziImage(image, settings),
  )
  if (unknown.length === 0) return
  const fields = unknown.map(([path, image]) => `${path} (${image})`).join(', ')
  warn({
    reason: 'UnknownImage',
    message: `These images are used as they are, and start only if they are built from Samsa's: ${fields}. Remove a field to use ${settings.image}.`,
  })
}
