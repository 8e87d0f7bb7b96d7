import {
  claimKind,
  clusterRoleBindingKind,
  clusterRoleKind,
  configMapKind,
  cronJobKind,
  deploymentKind,
  disruptionBudgetKind,
  eventKind,
  ingressKind,
  jobKind,
  type Kind,
  kubeNodeKind,
  leaseKind,
  networkPolicyKind,
  podKind,
  roleBindingKind,
  roleKind,
  routeKind,
  secretKind,
  serviceAccountKind,
  serviceKind,
  storageClassKind,
  tlsRouteKind,
} from '../kube/kinds.ts'
import type { Fields, ObjectName } from '../kube/objects.ts'
import { INIT_ROLE } from '../model/names.ts'
import type { DesiredObject } from '../model/plan.ts'
import {
  backupKind,
  bridgeKind,
  connectKind,
  connectorKind,
  consoleKind,
  kafkaKind,
  mirrorMakerKind,
  nodePoolKind,
  podSetKind,
  rebalanceKind,
  registryKind,
  restoreKind,
  topicKind,
  userKind,
} from '../resources/kinds.ts'
import { installed, type InstallSettings, OPERATOR_NAME } from './install-settings.ts'

const read = ['get', 'list', 'watch']
const manage = [...read, 'create', 'patch', 'delete']

/** Builds RBAC rules, one for each API group. */
function rules(verbs: readonly string[], kinds: readonly Kind[], subresource = ''): Fields[] {
  return [...Map.groupBy(kinds, ({ group }) => group)].map(([group, ofGroup]) => ({
    apiGroups: [group],
    resources: ofGroup.map(({ plural }) => `${plural}${subresource}`),
    verbs,
  }))
}

/**
 * The Cluster Operator's namespaced RBAC rules. They include the Entity Operator's permissions for topics, users
 * and updating Secrets, because Kubernetes lets the Cluster Operator grant only permissions that it has itself.
 */
function namespacedRules(): Fields[] {
  const withStatus = [
    kafkaKind,
    nodePoolKind,
    topicKind,
    userKind,
    bridgeKind,
    connectKind,
    connectorKind,
    mirrorMakerKind,
    rebalanceKind,
    podSetKind,
    registryKind,
    consoleKind,
    backupKind,
    restoreKind,
  ]
  return [
    ...rules([...read, 'patch'], [kafkaKind, nodePoolKind, connectorKind, mirrorMakerKind]),
    ...rules(read, [bridgeKind, connectKind, registryKind, consoleKind, backupKind, restoreKind]),
    ...rules(manage, [rebalanceKind]),
    ...rules([...manage, 'update'], [topicKind, userKind, secretKind]),
    ...rules(['get', 'patch', 'update'], withStatus, '/status'),
    // Strimzi's Role for the Entity Operator has these, and a takeover can change a Role only with all of its rights.
    ...rules(['update'], [topicKind, userKind], '/finalizers'),
    ...rules(manage, [podSetKind, podKind, serviceKind, configMapKind, claimKind]),
    ...rules(manage, [deploymentKind, networkPolicyKind, disruptionBudgetKind]),
    ...rules([...read, 'create', 'patch'], [cronJobKind]),
    ...rules([...read, 'create', 'delete'], [jobKind]),
    ...rules(manage, [serviceAccountKind, roleKind, roleBindingKind]),
    ...rules(manage, [ingressKind, routeKind, tlsRouteKind]),
    // OpenShift requires these to set and to change a Route's host.
    ...rules(['create', 'update'], [routeKind], '/custom-host'),
    ...rules(['create'], [eventKind]),
  ]
}

function globalRules(): Fields[] {
  return [
    ...rules(manage, [clusterRoleBindingKind]),
    ...rules(['get'], [storageClassKind]),
    ...rules(['get', 'list'], [kubeNodeKind]),
  ]
}

/** RBAC rules for leader election. The `create` verb cannot be restricted to a resource name. */
function leaseRules(): Fields[] {
  const own = rules(['get', 'patch'], [leaseKind])
  return [
    ...rules(['create'], [leaseKind]),
    ...own.map((rule) => ({ ...rule, resourceNames: [OPERATOR_NAME] })),
  ]
}

/** The operator's service account, its roles and their bindings. */
export function rolesOf({ namespace, watch = [namespace] }: InstallSettings): DesiredObject[] {
  const role = (kind: Kind, name: ObjectName, granted: Fields[]): DesiredObject =>
    installed(kind, name, { rules: granted })
  const namespaced = role(
    clusterRoleKind,
    { name: `${OPERATOR_NAME}-namespaced` },
    namespacedRules(),
  )
  const global = role(clusterRoleKind, { name: `${OPERATOR_NAME}-global` }, globalRules())
  const lease = role(roleKind, { name: `${OPERATOR_NAME}-lease`, namespace }, leaseRules())
  const bind = (
    { kind, object: { metadata } }: DesiredObject,
    within: string | undefined,
  ): DesiredObject => {
    const content = {
      roleRef: { apiGroup: kind.group, kind: kind.name, name: metadata.name },
      subjects: [{ kind: serviceAccountKind.name, name: OPERATOR_NAME, namespace }],
    }
    // The ClusterRoleBinding's name includes the operator's namespace, so that operators in different namespaces do
    // not share one.
    return within === undefined
      ? installed(clusterRoleBindingKind, { name: `${metadata.name}-${namespace}` }, content)
      : installed(roleBindingKind, { name: metadata.name, namespace: within }, content)
  }
  return [
    installed(serviceAccountKind, { name: OPERATOR_NAME, namespace }),
    namespaced,
    global,
    lease,
    // The init container's role has the same name as in Strimzi, so that the operator can also bind it when running
    // under Strimzi's RBAC roles.
    role(clusterRoleKind, { name: INIT_ROLE }, rules(['get'], [kubeNodeKind])),
    bind(global, undefined),
    bind(lease, namespace),
    ...(watch === '*' ? [undefined] : watch).map((within) => bind(namespaced, within)),
  ]
}
