import { hasStatus, httpStatus } from '../kube/kube-error.ts'
import { keyOf } from '../kube/objects.ts'
import { selectorOf } from '../kube/selector.ts'
import { topicKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import type { OperatorContext } from '../runtime/context.ts'
import { FINALIZER, hasFinalizer } from '../topics/claims.ts'
import type { ClusterName } from './observe.ts'

/**
 * Removes the finalizer from the KafkaTopics of a deleted `Kafka`. Its Topic Operator no longer exists, so they
 * would block deletion of their namespace. The topics' data in Kafka is not touched.
 */
export async function releaseTopics(
  { api, logger }: OperatorContext,
  { name, namespace }: ClusterName,
): Promise<void> {
  if (name === '') return
  const labels = selectorOf({ [label.cluster]: name })
  const listing = await api.list(topicKind, { namespace, labels }).catch(unlessMissing)
  for (const { metadata } of listing?.items.filter(hasFinalizer) ?? []) {
    const finalizers = metadata.finalizers?.filter((one) => one !== FINALIZER)
    const patch = { metadata: { resourceVersion: metadata.resourceVersion, finalizers } }
    await api.patch(topicKind, metadata, patch).catch(unlessMissing)
    logger.log('info', 'removed the finalizer of a KafkaTopic whose cluster was deleted', {
      resource: keyOf(metadata),
    })
  }
}

function unlessMissing(error: unknown): undefined {
  if (!hasStatus(error, httpStatus.notFound)) throw error
}
