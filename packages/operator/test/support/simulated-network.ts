import type { KubeApi } from '../../src/kube/api.ts'
import {
  ingressKind,
  kubeNodeKind,
  podKind,
  routeKind,
  serviceKind,
  tlsRouteKind,
  typeOf,
} from '../../src/kube/kinds.ts'
import { hasStatus, httpStatus } from '../../src/kube/kube-error.ts'
import type { Service } from '../../src/kube/objects.ts'

const NODE_PORT_FIRST = 31_000

/** Allocates node ports and load balancer addresses to Services, and accepts routes. */
export class SimulatedNetwork {
  /** Names of the Services that get no load balancer address, and of the routes that get no status. */
  readonly withheld: Set<string> = new Set()
  readonly #api: KubeApi
  /**
   * A number for each Service, by UID. Its simulated node port and address are derived from that number, so they
   * never change.
   */
  readonly #numbers = new Map<string | undefined, number>()

  constructor(api: KubeApi) {
    this.#api = api
  }

  async step(): Promise<void> {
    for (const service of (await this.#api.list(serviceKind, {})).items) {
      await this.#serve(service).catch((error: unknown) => {
        if (!hasStatus(error, httpStatus.notFound)) throw error
      })
    }
    await this.#acceptRoutes()
  }

  /** Schedules a pod on a Kubernetes Node, creating the Node if needed. */
  async schedule(
    pod: { readonly name: string; readonly namespace: string },
    name: string,
    address: string,
  ): Promise<void> {
    const machine = { ...typeOf(kubeNodeKind), metadata: { name } }
    const addresses = [{ type: 'InternalIP', address }]
    await this.#api.setStatus(kubeNodeKind, await this.#api.apply(kubeNodeKind, machine), {
      addresses,
    })
    await this.#api.patch(podKind, pod, { spec: { nodeName: name } })
  }

  async #acceptRoutes(): Promise<void> {
    for (const kind of [routeKind, ingressKind, tlsRouteKind]) {
      for (const route of (await this.#api.list(kind, {})).items) {
        const { metadata, spec, status } = route
        if (status !== undefined || this.withheld.has(metadata.name)) continue
        const host = spec.host ?? `${metadata.name}-${metadata.namespace}.apps.example.com`
        const statuses: Record<string, object> = {
          Route: { ingress: [{ host }] },
          Ingress: { loadBalancer: { ingress: [{ ip: '192.0.2.200' }] } },
          TLSRoute: { parents: [{ conditions: [{ type: 'Accepted', status: 'True' }] }] },
        }
        await this.#api.setStatus(kind, route, statuses[kind.name]!)
      }
    }
  }

  async #serve(service: Service): Promise<void> {
    const { metadata, spec, status } = service
    if (spec.type === 'NodePort' && spec.ports[0]?.nodePort === undefined) {
      const ports = [{ ...spec.ports[0], nodePort: NODE_PORT_FIRST + this.#numberOf(service) }]
      await this.#api.patch(serviceKind, metadata, { spec: { ports } })
    }
    if (spec.type === 'LoadBalancer' && !status && !this.withheld.has(metadata.name)) {
      const ip = spec['loadBalancerIP'] ?? `192.0.2.${1 + this.#numberOf(service)}`
      await this.#api.setStatus(serviceKind, service, { loadBalancer: { ingress: [{ ip }] } })
    }
  }

  #numberOf({ metadata: { uid } }: Service): number {
    if (!this.#numbers.has(uid)) this.#numbers.set(uid, this.#numbers.size)
    return this.#numbers.get(uid)!
  }
}
