import { secretKind, typeOf } from '../kube/kinds.ts'
import { secretData } from '../kube/secret-data.ts'
import { metadataOf } from '../model/metadata.ts'
import { balancerApiSecretName } from '../model/names.ts'
import type { ClusterPlan } from '../model/plan.ts'
import { digestOf } from '../runtime/digest.ts'
import { buildUserFiles, findUserSource } from '../services/balancer-users.ts'
import type { ClusterPass } from './cluster-pass.ts'

/**
 * Applies the Secret with the users of the balancer's API, and returns a digest for the pod's annotation. The
 * generated passwords salt the digest, so it does not help to guess the others.
 */
export async function applyBalancerUsers(
  { context, inventory }: ClusterPass,
  plan: ClusterPlan,
): Promise<string | undefined> {
  const { namespace, spec } = plan
  if (spec.cruiseControl === undefined) return undefined
  const name = balancerApiSecretName(plan.name)
  const source = findUserSource(spec.cruiseControl)
  const secrets = {
    existing: await inventory.find(secretKind, { name, namespace }),
    given: source && (await inventory.find(secretKind, { name: source.name, namespace })),
  }
  const files = buildUserFiles(spec.cruiseControl, secrets, context.random)
  const metadata = metadataOf(plan, 'cruise-control', name)
  await inventory.apply(secretKind, [
    { ...typeOf(secretKind), metadata, type: 'Opaque', data: secretData(files) },
  ])
  return digestOf(files)
}
