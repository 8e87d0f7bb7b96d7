import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join } from 'node:path'
import { addressText } from '@samsa/base'
import { SettingsError } from '../runtime/settings-error.ts'
import type { Environment } from '../runtime/settings.ts'
import type { KubeAccess } from './kube-access.ts'
import { readSettingFile } from './read-setting-file.ts'

export interface KubeChoice {
  readonly kubeconfig?: string | undefined
  readonly context?: string | undefined
}

const SERVICE_ACCOUNT_DIRECTORY = '/var/run/secrets/kubernetes.io/serviceaccount'

/**
 * Finds the API server credentials, using the first of: `--kubeconfig`, KUBECONFIG, the pod's service account,
 * ~/.kube/config. Rejects with `SettingsError`.
 */
export async function findAccess(
  { kubeconfig, context }: KubeChoice,
  environment: Environment,
  accountDirectory: string = SERVICE_ACCOUNT_DIRECTORY,
): Promise<KubeAccess> {
  const listed = (environment['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '')
  const host = environment['KUBERNETES_SERVICE_HOST']
  if (host && kubeconfig === undefined && context === undefined && listed.length === 0) {
    const port = Number(environment['KUBERNETES_SERVICE_PORT'] || 443)
    return accessOfPod(new URL(`https://${addressText({ host, port })}`), accountDirectory)
  }
  const usual =
    listed.length > 0 ? listed : [join(environment['HOME'] ?? homedir(), '.kube/config')]
  const paths = kubeconfig === undefined ? usual.filter((path) => existsSync(path)) : [kubeconfig]
  if (paths.length === 0) {
    throw new SettingsError(
      `no kubeconfig found at ${usual.join(' or ')}. Specify its path with --kubeconfig or KUBECONFIG.`,
    )
  }
  // Imported lazily, so that an operator in a pod does not load the YAML parser.
  const { accessOfKubeconfig } = await import('./kubeconfig-access.ts')
  return accessOfKubeconfig(paths, context, environment)
}

async function accessOfPod(server: URL, directory: string): Promise<KubeAccess> {
  const read = async (name: string): Promise<string> =>
    (await readSettingFile(join(directory, name), "a file of the pod's service account")).trim()
  return {
    server,
    trusted: await read('ca.crt'),
    // Read the token for each request, because the kubelet rotates it before it expires.
    credentials: { current: async () => ({ token: await read('token') }) },
    namespace: await read('namespace'),
    isInPod: true,
  }
}
