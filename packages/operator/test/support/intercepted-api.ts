import type { KubeApi, KubeWriter } from '../../src/kube/api.ts'
import type { Kind } from '../../src/kube/kinds.ts'

/**
 * Wraps the Kubernetes API so that a callback runs before each request other than a watch. The callback gets a
 * description such as `apply Service` or `dry-run apply Service`, and the name of the object that is written. If it
 * throws, the request fails without reaching the server.
 */
export function interceptedApi(
  api: KubeApi,
  before: (request: string, name?: string) => void,
): KubeApi {
  const send = async <Answer>(
    verb: string,
    kind: Kind,
    call: () => Promise<Answer>,
    name?: string,
  ) => {
    before(`${verb} ${kind.name}`, name)
    return call()
  }
  const intercept = (writer: KubeWriter, prefix: string): KubeWriter => ({
    create: (kind, of) =>
      send(`${prefix}create`, kind, () => writer.create(kind, of), of.metadata.name),
    apply: (kind, of) =>
      send(`${prefix}apply`, kind, () => writer.apply(kind, of), of.metadata.name),
    patch: (kind, of, patch) =>
      send(`${prefix}patch`, kind, () => writer.patch(kind, of, patch), of.name),
    setStatus: (kind, of, status) =>
      send(`${prefix}status`, kind, () => writer.setStatus(kind, of, status), of.metadata.name),
    delete: (kind, of) => send(`${prefix}delete`, kind, () => writer.delete(kind, of), of.name),
  })
  return {
    watch: (kind, scope, version, onEvent) => api.watch(kind, scope, version, onEvent),
    get: (kind, name) => send('get', kind, () => api.get(kind, name)),
    list: (kind, scope) => send('list', kind, () => api.list(kind, scope)),
    ...intercept(api, ''),
    dryRun: intercept(api.dryRun, 'dry-run '),
  }
}
