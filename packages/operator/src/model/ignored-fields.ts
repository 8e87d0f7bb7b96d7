import { isStrimziImage } from './containers.ts'
import type { ClusterPlan, Warn } from './plan.ts'

export function warnOfIgnoredFields({ listeners, settings, spec }: ClusterPlan, warn: Warn): void {
  const fields: readonly (readonly [path: string, value: unknown])[] = [
    ['spec.zookeeper', spec['zookeeper']],
    ['spec.cruiseControl', spec['cruiseControl']],
    ['spec.kafkaExporter', spec['kafkaExporter']],
    ['spec.kafka.rack', spec.kafka.rack],
    ['spec.kafka.logging', spec.kafka.logging],
    ['spec.entityOperator.userOperator', spec.entityOperator?.userOperator],
    ...listeners.flatMap(({ name, configuration }) =>
      ['brokerCertChainAndKey', 'advertisedPortTemplate'].map(
        (option) => [`${option} of the listener ${name}`, configuration?.[option]] as const,
      ),
    ),
  ]
  const ignored = fields.filter(([, value]) => value !== undefined).map(([path]) => path)
  if (ignored.length > 0) {
    warn({
      reason: 'IgnoredFields',
      message: `These fields have no effect, and the rest is made without them: ${ignored.join(', ')}.`,
    })
  }
  const images = [
    ['spec.kafka.image', spec.kafka.image],
    ['spec.entityOperator.topicOperator.image', spec.entityOperator?.topicOperator?.image],
  ] as const
  for (const [path, image] of images) {
    if (image === undefined || !isStrimziImage(image)) continue
    warn({
      reason: 'IgnoredImage',
      message: `${path} names an image of Strimzi, and ${settings.image} runs in its place: remove the field.`,
    })
  }
}
