/**
 * Reads Routes, Ingresses and TLSRoutes. They are never watched, and are listed only for clusters that may have
 * some, because the API server may lack these kinds and the operator's role may not cover them.
 */
import { listObjects, ofKind } from '../component/inventory.ts'
import type { KubeApi } from '../kube/api.ts'
import { ingressKind, routeKind, serviceKind, tlsRouteKind } from '../kube/kinds.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import type { Condition, Labels, Route } from '../kube/objects.ts'
import { bootstrapServiceName, brokersServiceName } from '../model/names.ts'
import type { DesiredObject, UnavailableTypes } from '../model/plan.ts'
import { routeKinds } from '../model/routes.ts'
import type { Kafka, KafkaListener } from '../resources/kafka.ts'
import { awaitAll } from '../runtime/await-all.ts'
import type { ClusterPass } from './cluster-pass.ts'

export interface ListedRoutes {
  readonly routes: readonly DesiredObject[]
  readonly unavailableTypes: UnavailableTypes
}

const NAMED_ROUTES_MAX = 3

const MISSING_KIND: Partial<Record<KafkaListener['type'], string>> = {
  route: 'Only OpenShift has Routes. Use the type ingress, tlsroute, loadbalancer or nodeport.',
  tlsroute:
    'Install the CustomResourceDefinitions of Gateway API 1.5 or later, or use another type.',
}
const MISSING_PERMISSION = "Update the operator's roles with samsa operator install --apply."

/** Lists a cluster's objects of these kinds that have the labels. `others` are its objects of all other kinds. */
export async function listRoutes(
  api: KubeApi,
  { metadata: { name, namespace = '' }, spec }: Kafka,
  labels: Labels,
  others: readonly DesiredObject[],
): Promise<ListedRoutes> {
  // A listener's Services are created before its routes and deleted after them, so they reveal a removed listener.
  const hasListenerServices = ofKind(serviceKind, others).some(
    ({ metadata }) =>
      ![bootstrapServiceName(name), brokersServiceName(name)].includes(metadata.name) &&
      metadata.name.endsWith('-bootstrap'),
  )
  const unavailableTypes = new Map<KafkaListener['type'], string>()
  const lists = [...routeKinds].map(async ([type, kind]) => {
    const isUsed = spec?.kafka?.listeners?.some((listener) => listener.type === type) === true
    if (!isUsed && !hasListenerServices) return []
    return listObjects(api, [kind], namespace, labels).catch((error: unknown) => {
      if (!(error instanceof KubeError)) throw error
      const resource = `${kind.plural}.${kind.group}`
      if (error.status === httpStatus.notFound) {
        const advice = MISSING_KIND[type] ?? 'Use another type.'
        unavailableTypes.set(type, `Kubernetes does not serve ${resource}. ${advice}`)
      } else if (error.status === httpStatus.forbidden) {
        unavailableTypes.set(type, `The operator may not list ${resource}. ${MISSING_PERMISSION}`)
      } else if (isUsed) throw error
      return []
    })
  })
  return { routes: (await awaitAll(lists)).flat(), unavailableTypes }
}

/** Warns of routes that no proxy has accepted, and has them checked again soon. */
export function warnOfUnacceptedRoutes(
  { findings }: ClusterPass,
  routes: readonly DesiredObject[],
): void {
  const problems = routes.flatMap((route) => {
    const problem = problemOf(route)
    return problem ? `${route.kind.name} ${route.object.metadata.name} ${problem}` : []
  })
  if (problems.length === 0) return
  const named = problems.slice(0, NAMED_ROUTES_MAX)
  const more = problems.length > named.length ? `; and ${problems.length - named.length} more` : ''
  findings.isHeldBack = true
  findings.warnings.push({
    reason: 'ListenerNotRouted',
    message:
      `Clients may not reach the brokers: ${named.join('; ')}${more}. Check that the ingress controller, router ` +
      "or Gateway is running, and the listener's class, parentRefs and hosts.",
  })
}

function problemOf({ kind, object }: DesiredObject): string | undefined {
  const { ingress = [], loadBalancer, parents = [] } = (object as Route).status ?? {}
  if (kind === ingressKind) return loadBalancer?.ingress?.length ? undefined : 'has no address'
  const rejections = (kind === routeKind ? ingress : parents).map(({ conditions }) =>
    conditions?.find((condition) => isRejection(condition)),
  )
  if (rejections.length === 0) return `has no ${kind === tlsRouteKind ? 'Gateway' : 'router'}`
  if (rejections.includes(undefined)) return undefined
  return `was rejected (${rejections[0]!.reason ?? 'no reason given'})`
}

function isRejection({ status, type }: Condition): boolean {
  return status === 'False' && (type === 'Admitted' || type === 'Accepted')
}
