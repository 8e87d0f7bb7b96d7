import { CLUSTER } from '@samsa/operator/test-support'
import { image } from './kube-cluster.ts'

/** Kafka clients expect the key and its certificate in one file. */
const SETUP = `set -e
cat /user/user.key /user/user.crt >/tmp/user.pem
cat >/tmp/client.properties <<END
security.protocol=SSL
ssl.truststore.type=PEM
ssl.truststore.location=/authority/ca.crt
ssl.keystore.type=PEM
ssl.keystore.location=/tmp/user.pem
END
`

/** Returns a pod that runs `script` in the Samsa image, connected to the `tls` listener as a `KafkaUser`. */
export function clientPod(namespace: string, name: string, user: string, script: string): object {
  const container = {
    name,
    image,
    command: ['sh', '-c', SETUP + script],
    env: [
      { name: 'SAMSA_BOOTSTRAP_SERVERS', value: `${CLUSTER}-kafka-bootstrap:9093` },
      { name: 'SAMSA_COMMAND_CONFIG', value: '/tmp/client.properties' },
    ],
    volumeMounts: ['user', 'authority', 'tmp'].map((it) => ({ name: it, mountPath: `/${it}` })),
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      readOnlyRootFilesystem: true,
    },
  }
  const spec = {
    restartPolicy: 'Never',
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [container],
    volumes: [
      { name: 'user', secret: { secretName: user } },
      { name: 'authority', secret: { secretName: `${CLUSTER}-cluster-ca-cert` } },
      { name: 'tmp', emptyDir: {} },
    ],
  }
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace }, spec }
}
