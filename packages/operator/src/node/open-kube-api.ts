import { NodeClock, NodeRandom } from '@samsa/base/node'
import type { KubeApi } from '../kube/api.ts'
import type { Environment } from '../runtime/settings.ts'
import { findAccess, type KubeChoice } from './find-access.ts'
import { HttpKubeApi } from './http-kube-api.ts'

export interface OpenKubeApi {
  readonly api: KubeApi
  /** The default namespace, from the service account or the kubeconfig context. */
  readonly namespace: string
  readonly isInPod: boolean
  /** Fails all requests in flight, and all later ones. */
  readonly close: () => void
}

/**
 * Creates an API client without sending a request. Rejects with `SettingsError` if no server or credentials are
 * found.
 */
export async function openKubeApi(
  choice: KubeChoice = {},
  environment: Environment = process.env,
): Promise<OpenKubeApi> {
  const access = await findAccess(choice, environment)
  await access.credentials.current()
  const api = new HttpKubeApi(access, { clock: new NodeClock(), random: new NodeRandom() })
  return { api, namespace: access.namespace, isInPod: access.isInPod, close: () => api.close() }
}
