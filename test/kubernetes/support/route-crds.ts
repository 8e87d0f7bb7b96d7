/** The CRDs of Routes and TLSRoutes, and a stand-in for the controllers that accept routes. */
import type { KubeCluster } from './kube-cluster.ts'

export const routeCrds: string | undefined = process.env['SAMSA_ROUTE_CRDS']

export async function installRouteCrds(cluster: KubeCluster): Promise<void> {
  await cluster.kubectl(['apply', '--server-side', '--filename', routeCrds!])
  await cluster.kubectl(['wait', '--for', 'condition=Established', '--filename', routeCrds!])
}

/** Sets the status that a router, a Gateway or an ingress controller would give the namespace's routes. */
export async function acceptRoutes(cluster: KubeCluster, namespace: string): Promise<void> {
  const kubectl = (line: string, ...args: string[]) =>
    cluster.kubectl(['--namespace', namespace, ...line.split(' '), ...args])
  const condition = {
    status: 'True',
    reason: 'Accepted',
    message: '',
    lastTransitionTime: '2026-01-01T00:00:00Z',
  }
  const objects = await kubectl('get routes,tlsroutes,ingresses --output name')
  for (const object of objects.split('\n').filter(Boolean)) {
    const host = `${object.split('/')[1]}.apps.example.com`
    const parent = { parentRef: { name: 'gateway' }, controllerName: 'example.com/it' }
    const statuses: Record<string, object> = {
      route: { ingress: [{ host, conditions: [{ ...condition, type: 'Admitted' }] }] },
      tlsroute: { parents: [{ ...parent, conditions: [{ ...condition, type: 'Accepted' }] }] },
      ingress: { loadBalancer: { ingress: [{ hostname: 'proxy.example.com' }] } },
    }
    const patch = JSON.stringify({ status: statuses[object.split('.')[0]!] })
    await kubectl(`patch ${object} --subresource status --type merge --patch`, patch)
  }
}
