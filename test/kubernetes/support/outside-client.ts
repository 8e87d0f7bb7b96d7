import type { TlsSettings } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import type { ClusterOptions } from '@samsa/client'
import { CLUSTER, named, readKafka, secretKind, type Stage } from '@samsa/operator/test-support'

export interface OutsideClient {
  readonly options: ClusterOptions
  close(): Promise<void>
}

/**
 * How this process reaches a node port with the certificate of a `KafkaUser`. It trusts every `*.crt` that the Secret of
 * the cluster's authority has at the moment.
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
  const { items, resourceVersion } = await api.list(secretKind, { namespace })
  let tls: TlsSettings
  const take = ({ metadata, data = {} }: (typeof items)[number]): void => {
    if (metadata.name !== `${CLUSTER}-cluster-ca-cert`) return
    tls = {
      identity,
      trusted: Object.keys(data).flatMap((file) =>
        file.endsWith('.crt') ? atob(data[file]!) : [],
      ),
      versions: ['TLSv1.3'],
      cipherSuites: [],
      clientAuth: 'none',
      // As with Strimzi, certificates do not name the machines that pods may land on.
      checksHostName: false,
    }
  }
  for (const secret of items) take(secret)
  const watch = api.watch(secretKind, { namespace }, resourceVersion, (event) => {
    if (event.type === 'MODIFIED') take(event.object)
  })
  const security = { tls: () => tls }
  return {
    options: { ...createNodeDoors(), bootstrap: addresses!, clientId: user, security },
    close() {
      watch.close()
      return watch.ended
    },
  }
}
