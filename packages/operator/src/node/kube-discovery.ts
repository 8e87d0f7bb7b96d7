import type { Kind } from '../kube/kinds.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import { bodyOf } from './kube-response.ts'
import type { KubeTransport } from './kube-transport.ts'

/** Discovers and caches the API version that the server serves for each kind. */
export class Discovery {
  readonly #transport: KubeTransport
  readonly #found = new Map<string, Promise<string>>()

  constructor(transport: KubeTransport) {
    this.#transport = transport
  }

  /** Returns a kind's API version, such as `apps/v1`. A kind with only one version is assumed to be served. */
  async apiVersionOf(kind: Kind): Promise<string> {
    if (kind.versions.length === 1) return apiVersionOf(kind, kind.versions[0])
    return this.#found.get(resourceName(kind)) ?? this.discover(kind)
  }

  /**
   * Asks the Kubernetes API server which version of a kind it serves, bypassing the cache. Rejects with status 404
   * if there is none that the operator knows.
   */
  discover(kind: Kind): Promise<string> {
    const found = this.#findServedVersion(kind)
    this.#found.set(resourceName(kind), found)
    found.catch(() => this.#found.delete(resourceName(kind)))
    return found
  }

  async #findServedVersion(kind: Kind): Promise<string> {
    for (const version of kind.versions) {
      const apiVersion = apiVersionOf(kind, version)
      const response = await this.#transport.send({ method: 'GET', path: rootOf(apiVersion) })
      if (response.status === httpStatus.notFound) continue
      const { resources } = bodyOf(response, `discover ${apiVersion}`) as {
        resources?: readonly { name: string }[]
      }
      if (resources?.some(({ name }) => name === kind.plural)) return apiVersion
    }
    const missing = `Kubernetes does not serve ${resourceName(kind)} (${kind.versions.join(' or ')}).`
    const remedy = ' Run samsa operator install --apply to install the CustomResourceDefinitions.'
    throw new KubeError(
      httpStatus.notFound,
      missing + (kind.group.endsWith('strimzi.io') ? remedy : ''),
    )
  }
}

export function rootOf(apiVersion: string): string {
  return `${apiVersion.includes('/') ? '/apis' : '/api'}/${apiVersion}`
}

function apiVersionOf({ group }: Kind, version: string): string {
  return group === '' ? version : `${group}/${version}`
}

function resourceName({ group, plural }: Kind): string {
  return group === '' ? plural : `${plural}.${group}`
}
