import { NodeClock, NodeRandom } from '@samsa/base/node'
import type { KubeApi } from '../kube/api.ts'
import type { Environment } from '../runtime/settings.ts'
import { findAccess, type KubeChoice } from './find-access.ts'
import { HttpKubeApi } from './http-kube-api.ts'

export interface OpenKubeApi {
  readonly api: KubeApi
  /** Of the service account, or of the kubeconfig's context. */
  readonly namespace: string
  readonly isInPod: boolean
  /** What is under way fails, and so does all that follows. */
  readonly close: () => void
}

/** Sends nothing yet. Rejects with `SettingsError` where no server or no credentials are found. */
export async function openKubeApi(
  choice: KubeChoice = {},
  environment: Environment = process.env,
): Promise<OpenKubeApi> {
  const access = await findAccess(choice, environment)
  await access.credentials.current()
  const api = new HttpKubeApi(access, { clock: new NodeClock(), random: new NodeRandom() })
  return { api, namespace: access.namespace, isInPod: access.isInPod, close: () => api.close() }
}
