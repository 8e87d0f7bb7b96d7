import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { createCa, issueCertificate } from '@samsa/security/issuing'
import { onTestFinished } from 'vitest'
import type { KubeCluster } from './kube-cluster.ts'

/**
 * Stands in for a big Kubernetes node until the test ends. A kubelet admits no pod that requests more than the machine
 * has, so an admission webhook lowers the requests of new pods with the labels. Their limits stay.
 */
export async function overcommitPods(
  cluster: KubeCluster,
  namespace: string,
  matchLabels: Readonly<Record<string, string>>,
): Promise<void> {
  const host = cluster.hostAddress()
  const nowMs = Date.now()
  const ca = createCa({ subject: { CN: 'overcommit' }, nowMs })
  const { key, chain } = issueCertificate(ca, { subject: { CN: 'webhook' }, hosts: [host], nowMs })
  const value = { cpu: '10m', memory: '64Mi' }
  const patch = btoa(
    JSON.stringify([{ op: 'add', path: '/spec/containers/0/resources/requests', value }]),
  )
  const server = createServer({ key, cert: chain[0] }, (request, response) => {
    void json(request).then((body) => {
      const { apiVersion, kind, request: review } = body as Record<string, { uid: string }>
      const result = { uid: review!.uid, allowed: true, patchType: 'JSONPatch', patch }
      response.setHeader('content-type', 'application/json')
      response.end(JSON.stringify({ apiVersion, kind, response: result }))
    })
  })
  await once(server.listen(0, host), 'listening')
  onTestFinished(async () => {
    server.close().closeAllConnections()
    await cluster.kubectl(['delete', 'mutatingwebhookconfiguration', namespace])
  })
  const url = `https://${host}:${(server.address() as AddressInfo).port}`
  const webhook = {
    name: 'overcommit.example.com',
    clientConfig: { url, caBundle: btoa(ca.chain[0]!) },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
    objectSelector: { matchLabels },
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
  }
  await cluster.apply({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: namespace },
    webhooks: [webhook],
  })
}
