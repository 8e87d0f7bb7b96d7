/** The Routes, Ingresses and TLSRoutes that lead a proxy from a TLS server name to one of a listener's Services. */
import { ingressKind, type Kind, routeKind, tlsRouteKind, typeOf } from '../kube/kinds.ts'
import type { Fields, ObjectMeta } from '../kube/objects.ts'
import type { KafkaListener } from '../resources/kafka.ts'
import { brokerMetadataOf, overrideOf } from './broker-services.ts'
import { metadataOf } from './metadata.ts'
import { bootstrapRouteName, forNode, listenerBootstrapName } from './names.ts'
import type { ClusterPlan, DesiredObject, NodePlan } from './plan.ts'

/** The kind of object that each listener type behind a proxy needs. */
export const routeKinds: ReadonlyMap<KafkaListener['type'], Kind> = new Map([
  ['route', routeKind],
  ['ingress', ingressKind],
  ['tlsroute', tlsRouteKind],
] as const)

/** The port on which clients reach the proxy. */
export const ROUTE_PORT = 443

const PASSTHROUGH = {
  annotations: {
    'ingress.kubernetes.io/ssl-passthrough': 'true',
    'nginx.ingress.kubernetes.io/ssl-passthrough': 'true',
    'nginx.ingress.kubernetes.io/backend-protocol': 'HTTPS',
  },
}

export function routesOf(plan: ClusterPlan): DesiredObject[] {
  return plan.listeners.flatMap((listener) => {
    const kind = routeKinds.get(listener.type)
    return kind === undefined ? [] : listenerRoutesOf(plan, listener, kind)
  })
}

/** Returns the host that the listener's configuration sets for a broker's Route, Ingress or TLSRoute, if any. */
export function brokerHostOf(listener: KafkaListener, node: NodePlan): string | undefined {
  const template = listener.configuration?.hostTemplate
  return overrideOf(listener, node)?.host || (template ? forNode(template, node) : undefined)
}

function listenerRoutesOf(plan: ClusterPlan, listener: KafkaListener, kind: Kind): DesiredObject[] {
  // TLSRoutes use the templates of Routes, as in Strimzi.
  const [suffix, defaults] = kind === ingressKind ? ['Ingress', PASSTHROUGH] : ['Route']
  const build = (metadata: ObjectMeta, host: string | undefined, service: string) => ({
    kind,
    object: { ...typeOf(kind), metadata, spec: specOf(listener, host, service) },
  })
  const bootstrap = listener.configuration?.bootstrap
  const name = bootstrapRouteName(plan.name, listener)
  const template = plan.spec.kafka.template?.[`externalBootstrap${suffix}`]
  return [
    build(
      metadataOf(plan, 'kafka', name, defaults, template?.metadata, bootstrap),
      bootstrap?.host || undefined,
      listenerBootstrapName(plan.name, listener),
    ),
    ...plan.nodes
      .filter(({ isBroker }) => isBroker)
      .map((node) => {
        const metadata = brokerMetadataOf(plan, listener, node, `perPod${suffix}`, defaults)
        return build(metadata, brokerHostOf(listener, node), metadata.name)
      }),
  ]
}

function specOf(
  { configuration = {}, port, type }: KafkaListener,
  host: string | undefined,
  name: string,
): Fields {
  if (type === 'route') {
    const to = { kind: 'Service', name }
    return { host, to, port: { targetPort: port }, tls: { termination: 'passthrough' } }
  }
  if (type === 'tlsroute') {
    const { parentRefs } = configuration
    return { parentRefs, hostnames: [host], rules: [{ backendRefs: [{ name, port }] }] }
  }
  const backend = { service: { name, port: { number: port } } }
  return {
    ingressClassName: configuration['class'],
    rules: [{ host, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }],
    tls: [{ hosts: [host] }],
  }
}
