import type { KubeApi } from '../../src/kube/api.ts'
import type { Kind } from '../../src/kube/kinds.ts'

/**
 * Wraps the Kubernetes API so that a callback runs before each request other than a watch. The callback gets a
 * description such as `apply Service`. If it throws, the request fails without reaching the server.
 */
export function interceptedApi(api: KubeApi, before: (request: string) => void): KubeApi {
  const send = async <Answer>(verb: string, kind: Kind, call: () => Promise<Answer>) => {
    before(`${verb} ${kind.name}`)
    return call()
  }
  return {
    watch: (kind, scope, version, onEvent) => api.watch(kind, scope, version, onEvent),
    get: (kind, name) => send('get', kind, () => api.get(kind, name)),
    list: (kind, scope) => send('list', kind, () => api.list(kind, scope)),
    create: (kind, object) => send('create', kind, () => api.create(kind, object)),
    apply: (kind, object) => send('apply', kind, () => api.apply(kind, object)),
    patch: (kind, name, patch) => send('patch', kind, () => api.patch(kind, name, patch)),
    setStatus: (kind, of, status) => send('status', kind, () => api.setStatus(kind, of, status)),
    delete: (kind, name) => send('delete', kind, () => api.delete(kind, name)),
  }
}
