/**
 * Maintenance that ordinary Kubernetes clusters do automatically but the test clusters do not. Each function
 * returns a function that stops it.
 */
import { chmod, watch } from 'node:fs'
import { join } from 'node:path'

const RENEW_MS = 15_000

/**
 * Makes new volumes writable for all users: the host-path provisioner creates them for root only, and host paths
 * ignore `fsGroup`.
 */
export function openVolumes(parent: string): () => void {
  // Remember the directories already changed, because the chmod itself triggers another watch event.
  const opened = new Set<string>()
  const watcher = watch(parent, (_, name) => {
    if (name === null || opened.has(name)) return
    opened.add(name)
    // Ignore errors, because the watch event may have been caused by the directory's removal.
    chmod(join(parent, name), 0o777, () => {})
  })
  return () => watcher.close()
}

/** Renews the leases of simulated nodes. Without them, the nodes and their pods become NotReady after 50 seconds. */
export function renewLeases(
  kubectl: (args: readonly string[], input?: string) => Promise<string>,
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
  // Ignore a failed lease renewal, because the next one retries it.
  const timer = setInterval(() => void renew().catch(() => {}), RENEW_MS)
  return () => clearInterval(timer)
}
