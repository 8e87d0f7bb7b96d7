import { deploymentKind } from '../kube/kinds.ts'
import type { Container, Fields } from '../kube/objects.ts'
import type { DesiredObject } from '../model/plan.ts'
import { label } from '../resources/labels.ts'
import { installed, type InstallSettings, OPERATOR_NAME } from './install-settings.ts'

const HTTP_PORT = 8080

export function operatorDeploymentOf(settings: InstallSettings): DesiredObject {
  // The Kafka clusters' NetworkPolicies admit the operator's pod by its `strimzi.io/kind` label.
  const labels = { name: OPERATOR_NAME, [label.kind]: 'cluster-operator' }
  const spec = {
    replicas: 1,
    selector: { matchLabels: labels },
    template: {
      metadata: { labels: { ...labels, [label.managed]: 'true' } },
      spec: { serviceAccountName: OPERATOR_NAME, containers: [operatorContainerOf(settings)] },
    },
  }
  return installed(deploymentKind, { name: OPERATOR_NAME, namespace: settings.namespace }, { spec })
}

export function operatorContainerOf(settings: InstallSettings): Container {
  const probe = (path: string): Fields => ({ httpGet: { path, port: 'http' }, timeoutSeconds: 5 })
  return {
    name: OPERATOR_NAME,
    image: settings.image,
    args: ['operator', 'run'],
    ports: [{ name: 'http', containerPort: HTTP_PORT }],
    env: environmentOf(settings),
    livenessProbe: { ...probe('/healthy'), initialDelaySeconds: 10, periodSeconds: 30 },
    readinessProbe: { ...probe('/ready'), periodSeconds: 5 },
    resources: { requests: { cpu: '50m', memory: '128Mi' }, limits: { memory: '384Mi' } },
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      readOnlyRootFilesystem: true,
      runAsNonRoot: true,
      seccompProfile: { type: 'RuntimeDefault' },
    },
  }
}

function environmentOf({ namespace, watch = [namespace], image }: InstallSettings): Fields[] {
  const own = (field: string): Fields => ({ fieldRef: { fieldPath: `metadata.${field}` } })
  return [
    { name: 'STRIMZI_NAMESPACE', value: watch === '*' ? watch : watch.join(',') },
    { name: 'STRIMZI_OPERATOR_NAMESPACE', valueFrom: own('namespace') },
    { name: 'STRIMZI_LEADER_ELECTION_ENABLED', value: 'true' },
    { name: 'STRIMZI_LEADER_ELECTION_LEASE_NAME', value: OPERATOR_NAME },
    { name: 'STRIMZI_LEADER_ELECTION_LEASE_NAMESPACE', valueFrom: own('namespace') },
    { name: 'STRIMZI_LEADER_ELECTION_IDENTITY', valueFrom: own('name') },
    { name: 'SAMSA_IMAGE', value: image },
  ]
}
