import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { SettingsError } from '../runtime/settings-error.ts'
import type { Environment } from '../runtime/settings.ts'
import type { Credentials, CredentialSource, KubeAccess } from './kube-access.ts'
import { fieldsOf, type KubeconfigEntry, listOf } from './kubeconfig.ts'

/** Time enough for a login in a browser. */
const PLUGIN_MS_MAX = 120_000
/** Credentials are fetched anew so long before they expire. */
const MARGIN_MS = 10_000

type Reach = Pick<KubeAccess, 'server' | 'trusted' | 'serverName' | 'skipsVerification'>

interface Issued {
  readonly credentials: Credentials
  readonly untilMs: number
}

/** Runs the user's credential plugin (client.authentication.k8s.io), once for all requests that wait. */
export function execCredentials(
  user: KubeconfigEntry,
  reach: Reach,
  environment: Environment,
): CredentialSource {
  let issued: Issued | undefined
  let running: Promise<Issued> | undefined
  return {
    async current() {
      if (issued !== undefined && Date.now() < issued.untilMs) return issued.credentials
      running ??= runPlugin(user, reach, environment).finally(() => (running = undefined))
      issued = await running
      return issued.credentials
    },
    forget: () => void (issued = undefined),
  }
}

async function runPlugin(
  user: KubeconfigEntry,
  reach: Reach,
  environment: Environment,
): Promise<Issued> {
  const exec = fieldsOf(user.fields['exec'])
  const command = String(exec['command'])
  const plugin = `${command}, the credential plugin of ${user.title},`
  const spec = {
    interactive: false,
    cluster: exec['provideClusterInfo'] ? infoOf(reach) : undefined,
  }
  const info = { apiVersion: exec['apiVersion'], kind: 'ExecCredential', spec }
  const added = listOf(exec['env'])
    .map(fieldsOf)
    .map(({ name, value }) => [String(name), String(value)] as const)
  const running = promisify(execFile)(
    command.includes('/') ? user.resolve(command) : command,
    listOf(exec['args']).map(String),
    {
      env: {
        ...environment,
        ...Object.fromEntries(added),
        KUBERNETES_EXEC_INFO: JSON.stringify(info),
      },
      timeout: PLUGIN_MS_MAX,
    },
  )
  running.child.stdin?.end()
  const { stdout } = await running.catch((error: unknown) => {
    const { code, signal, stderr } = fieldsOf(error)
    const hint = typeof exec['installHint'] === 'string' ? ` ${exec['installHint']}` : ''
    if (code === 'ENOENT') throw new SettingsError(`${plugin} is not installed.${hint}`)
    throw new SettingsError(
      `${plugin} failed (${String(code ?? signal)}): ${String(stderr).trim()}`,
    )
  })
  const issued = issuedOf(stdout)
  if (issued !== undefined) return issued
  throw new SettingsError(`${plugin} printed no ExecCredential with a token or a certificate.`)
}

function infoOf({ server, trusted, serverName, skipsVerification }: Reach): object {
  return {
    server: server.href.replace(/\/$/, ''),
    'certificate-authority-data': trusted && Buffer.from(trusted).toString('base64'),
    'tls-server-name': serverName,
    'insecure-skip-tls-verify': skipsVerification,
  }
}

function issuedOf(output: string): Issued | undefined {
  try {
    const { status } = JSON.parse(output) as { status: Readonly<Record<string, string>> }
    const { token, clientCertificateData: cert, clientKeyData: key, expirationTimestamp } = status
    if (!token && !cert) return undefined
    const untilMs = expirationTimestamp ? Date.parse(expirationTimestamp) - MARGIN_MS : Infinity
    return { credentials: { token, cert, key }, untilMs }
  } catch {
    return undefined
  }
}
