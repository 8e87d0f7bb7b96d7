import type { CertificatePlan } from '../certificates/certificate-plan.ts'
import { givenSecretNames, planCertificates } from '../certificates/plan-certificates.ts'
import { podKind, secretKind } from '../kube/kinds.ts'
import type { ClusterFacts, ClusterPlan } from '../model/plan.ts'
import { awaitAll } from '../runtime/await-all.ts'
import { reportCaExpiry } from '../runtime/metrics.ts'
import type { ClusterPass } from './cluster-pass.ts'

export async function applyCertificates(
  { context, inventory }: ClusterPass,
  plan: ClusterPlan,
  addresses: ClusterFacts['addresses'],
): Promise<CertificatePlan> {
  const { namespace } = plan
  const given = await awaitAll(
    givenSecretNames(plan).map((name) => inventory.find(secretKind, { name, namespace })),
  )
  const secrets = [...inventory.observed(secretKind), ...given.filter((it) => it !== undefined)]
  const certificates = planCertificates({
    plan,
    addresses,
    secrets: new Map(secrets.map((secret) => [secret.metadata.name, secret])),
    pods: inventory.observed(podKind),
    nowMs: context.clock.wallMs(),
    random: context.random,
  })
  // Apply the Secrets sequentially: a certificate must not be stored before the CA that signed it.
  for (const secret of certificates.secrets) await inventory.apply(secretKind, [secret])
  reportCaExpiry(context, plan, certificates.caExpiryMs)
  return certificates
}
