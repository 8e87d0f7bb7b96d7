import { createCa, issueCertificate } from '@samsa/security/issuing'
import { secretKind, typeOf } from '../../src/kube/kinds.ts'
import type { Secret } from '../../src/kube/objects.ts'
import { secretData } from '../../src/kube/secret-data.ts'

/** The Secrets that the clusters and users of Strimzi's MirrorMaker examples have. */
export function createExampleSecrets(): Secret[] {
  const nowMs = Date.now()
  return ['cluster-a', 'cluster-b'].flatMap((cluster) => {
    const ca = createCa({ subject: { CN: cluster }, nowMs })
    const { chain, key } = issueCertificate(ca, { subject: { CN: `${cluster}-user` }, nowMs })
    return Object.entries({
      'cluster-ca-cert': { 'ca.crt': ca.chain[0]! },
      user: { 'user.crt': chain[0]!, 'user.key': key, password: `secret-of-${cluster}` },
    }).map(([name, files]) => ({
      ...typeOf(secretKind),
      metadata: { name: `${cluster}-${name}`, namespace: 'kafka' },
      data: secretData(files),
    }))
  })
}
