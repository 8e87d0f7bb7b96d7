import { silentLogger, type TlsSettings } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import type { ClusterOptions } from '@samsa/client'
import {
  CLUSTER,
  Informer,
  named,
  readKafka,
  secretKind,
  type Stage,
} from '@samsa/operator/test-support'

export interface OutsideClient {
  readonly options: ClusterOptions
  close(): void
}

/**
 * Returns client options for connecting to a node port with a `KafkaUser`'s certificate. The client trusts every
 * `*.crt` that is currently in the cluster CA's Secret.
 */
export async function outsideClient(
  stage: Stage,
  listener: string,
  user: string,
): Promise<OutsideClient> {
  const { api, namespace } = stage
  const { addresses } = (await readKafka(stage))!.status!.listeners!.find(
    ({ name }) => name === listener,
  )!
  const files = (await api.get(secretKind, named(stage, user)))!.data!
  const identity = { key: atob(files['user.key']!), chain: [atob(files['user.crt']!)] }
  const doors = createNodeDoors()
  let tls: TlsSettings
  const informer = new Informer(
    { ...doors, api, logger: silentLogger },
    {
      kind: secretKind,
      scope: { namespace },
      keep: (secret) => secret,
      onChange(secret) {
        if (secret?.metadata.name !== `${CLUSTER}-cluster-ca-cert`) return
        const caFiles = Object.entries(secret.data ?? {})
        tls = {
          identity,
          trusted: caFiles.flatMap(([file, text]) => (file.endsWith('.crt') ? atob(text) : [])),
          versions: ['TLSv1.3'],
          cipherSuites: [],
          clientAuth: 'none',
          // Skip host name verification: as in Strimzi, broker certificates do not list the Kubernetes nodes that
          // pods may be scheduled on.
          checksHostName: false,
        }
      },
    },
  )
  await informer.synced
  const security = { tls: () => tls }
  return {
    options: { ...doors, bootstrap: addresses!, clientId: user, security },
    close: () => informer.stop(),
  }
}
