import type { KubeNode, NodeAddressType } from '../kube/objects.ts'

/** From the one that is most likely to be reached from outside. */
export const nodeAddressTypes: readonly NodeAddressType[] = [
  'ExternalDNS',
  'ExternalIP',
  'InternalDNS',
  'InternalIP',
  'Hostname',
]

/** Where clients reach the node ports of a machine. */
export function kubeNodeAddress(
  { status }: KubeNode,
  preferred: NodeAddressType | undefined,
): string | undefined {
  return [preferred, ...nodeAddressTypes]
    .map((wanted) => status?.addresses?.find(({ type }) => type === wanted)?.address)
    .find(Boolean)
}
