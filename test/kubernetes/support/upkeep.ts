/** What other clusters do by themselves, and the kit's do not. Each function returns what ends it. */
import { chmod, watch } from 'node:fs'
import { join } from 'node:path'

const RENEW_MS = 15_000

/** The host-path provisioner makes folders for root alone, and a host path ignores `fsGroup`. */
export function openVolumes(parent: string): () => void {
  // Opening a folder is an event too.
  const opened = new Set<string>()
  const watcher = watch(parent, (_, name) => {
    if (name === null || opened.has(name)) return
    opened.add(name)
    // It fails where the event was the folder's removal.
    chmod(join(parent, name), 0o777, () => {})
  })
  return () => watcher.close()
}

/** Simulated nodes hold no leases, so that after 50 seconds they and their pods would count as not ready. */
export function renewLeases(
  kubectl: (words: readonly string[], input?: string) => Promise<string>,
): () => void {
  const renew = async (): Promise<void> => {
    const nodes = await kubectl(['get', 'nodes', '--output', 'jsonpath={.items[*].metadata.name}'])
    const renewTime = new Date().toISOString().replace('Z', '000Z')
    const items = nodes.split(' ').map((name) => ({
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name, namespace: 'kube-node-lease' },
      spec: { holderIdentity: name, renewTime },
    }))
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items })
    await kubectl(['apply', '--server-side', '-f', '-'], list)
  }
  // The next round makes up for one that fails.
  const timer = setInterval(() => void renew().catch(() => {}), RENEW_MS)
  return () => clearInterval(timer)
}
