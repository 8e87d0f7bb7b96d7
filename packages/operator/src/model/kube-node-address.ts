import type { KubeNode, NodeAddressType } from '../kube/objects.ts'

/** Kubernetes Node address types, starting with the one most likely to be reachable from outside. */
export const nodeAddressTypes: readonly NodeAddressType[] = [
  'ExternalDNS',
  'ExternalIP',
  'InternalDNS',
  'InternalIP',
  'Hostname',
]

/** Returns the address at which clients reach a Kubernetes Node's node ports. */
export function kubeNodeAddress(
  { status }: KubeNode,
  preferred: NodeAddressType | undefined,
): string | undefined {
  return [preferred, ...nodeAddressTypes]
    .map((wanted) => status?.addresses?.find(({ type }) => type === wanted)?.address)
    .find(Boolean)
}
