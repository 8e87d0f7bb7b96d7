/** What a broker's init container does: it writes down what Kubernetes knows of the pod's machine. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { KubeApi } from '../kube/api.ts'
import { kubeNodeKind } from '../kube/kinds.ts'
import type { KubeNode } from '../kube/objects.ts'
import { kubeNodeAddress, nodeAddressTypes } from '../model/kube-node-address.ts'
import { initFiles } from '../model/names.ts'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'

export interface InitNodeOptions {
  /** Of the Kubernetes Node. */
  readonly nodeName: string
  /** The label whose value is the rack; undefined where no rack is asked for. */
  readonly topologyKey: string | undefined
  readonly wantsAddress: boolean
  readonly directory: string
}

/** Resolves to the files and their texts. Rejects with `RefusedResourceError`, `KubeError` or the system's error. */
export async function initNode(
  api: KubeApi,
  { directory, nodeName, topologyKey, wantsAddress }: InitNodeOptions,
): Promise<Record<string, string>> {
  const machine = await api.get(kubeNodeKind, { name: nodeName })
  if (machine === undefined) {
    throw new RefusedResourceError(
      `Kubernetes has no Node ${nodeName}: delete the pod, so that it is scheduled anew.`,
    )
  }
  const files = {
    ...(topologyKey === undefined ? {} : { [initFiles.rack]: rackOf(machine, topologyKey) }),
    ...(wantsAddress ? addressFilesOf(machine) : {}),
  }
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text)
  return files
}

function rackOf({ metadata: { labels = {}, name } }: KubeNode, key: string): string {
  const rack = Object.hasOwn(labels, key) ? labels[key] : undefined
  if (rack) return rack
  throw new RefusedResourceError(
    `The Kubernetes Node ${name} has no value for the label ${key}: label it, or change spec.kafka.rack.topologyKey.`,
  )
}

/** One for each preference that a listener may have, as it stands before a port. */
function addressFilesOf(machine: KubeNode): Record<string, string> {
  const entries = [undefined, ...nodeAddressTypes].map((preferred): [string, string] => {
    const host = kubeNodeAddress(machine, preferred)
    if (host !== undefined)
      return [initFiles.address(preferred), host.includes(':') ? `[${host}]` : host]
    throw new RefusedResourceError(
      `The Kubernetes Node ${machine.metadata.name} has no address in its status: set advertisedHost for the brokers of the nodeport listener.`,
    )
  })
  return Object.fromEntries(entries)
}
