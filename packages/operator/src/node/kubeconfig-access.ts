import { SettingsError } from '../runtime/settings-error.ts'
import type { Environment } from '../runtime/settings.ts'
import { chooseProxy } from './choose-proxy.ts'
import { execCredentials } from './exec-credentials.ts'
import type { CredentialSource, KubeAccess } from './kube-access.ts'
import { type KubeconfigEntry, readKubeconfig } from './kubeconfig.ts'

/** Unsupported kubeconfig keys. They are rejected, because ignoring one would authenticate as the wrong user. */
const unsupported = ['auth-provider', 'username', 'as', 'as-groups', 'as-uid']

export async function accessOfKubeconfig(
  paths: readonly string[],
  chosen: string | undefined,
  environment: Environment,
): Promise<KubeAccess> {
  const config = await readKubeconfig(paths)
  const name = chosen ?? config.currentContext
  if (name === undefined) {
    throw new SettingsError(
      `${paths.join(', ')} has no current-context. Specify a context with --context.`,
    )
  }
  const context = config.entry('context', name)
  const cluster = supported(config.entry('cluster', context.text('cluster') ?? ''))
  const server = URL.parse(cluster.text('server') ?? '')
  if (server?.protocol !== 'https:') {
    throw new SettingsError(`${cluster.title} needs a server URL that starts with https://.`)
  }
  const reach = {
    server,
    trusted: await cluster.pem('certificate-authority'),
    serverName: cluster.text('tls-server-name'),
    skipsVerification: cluster.fields['insecure-skip-tls-verify'] === true,
    proxy: chooseProxy(cluster, server, environment),
  }
  const userName = context.text('user')
  const user = userName === undefined ? undefined : supported(config.entry('user', userName))
  const credentials = user?.fields['exec']
    ? execCredentials(user, reach, environment)
    : await writtenCredentials(user)
  return {
    ...reach,
    credentials,
    namespace: context.text('namespace') ?? 'default',
    isInPod: false,
  }
}

function supported(entry: KubeconfigEntry): KubeconfigEntry {
  const key = unsupported.find((one) => entry.fields[one])
  if (key === undefined) return entry
  throw new SettingsError(
    `${entry.title} has ${key}, which Samsa does not support. Use a context without it.`,
  )
}

async function writtenCredentials(user: KubeconfigEntry | undefined): Promise<CredentialSource> {
  const cert = await user?.pem('client-certificate')
  const key = await user?.pem('client-key')
  return {
    async current() {
      const token = (await user?.file('tokenFile'))?.trim() ?? user?.text('token')
      return { cert, key, token }
    },
  }
}
