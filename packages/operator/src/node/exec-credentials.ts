import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { isatty } from 'node:tty'
import { messageOf } from '@samsa/base'
import { SettingsError } from '../runtime/settings-error.ts'
import type { Environment } from '../runtime/settings.ts'
import type { Credentials, CredentialSource, KubeAccess } from './kube-access.ts'
import { fieldsOf, type KubeconfigEntry, listOf } from './kubeconfig.ts'

/** Timeout for a credential plugin: the usual lifetime of a browser login code. */
const PLUGIN_MS_MAX = 15 * 60_000
const OUTPUT_CHARACTERS_MAX = 1024 * 1024
const QUOTED_CHARACTERS_MAX = 500
/** Credentials are refreshed this long before they expire. */
const MARGIN_MS = 10_000

type Reach = Pick<KubeAccess, 'server' | 'trusted' | 'serverName' | 'skipsVerification' | 'proxy'>

interface Issued {
  readonly credentials: Credentials
  readonly untilMs: number
}

/** Gets credentials from the user's exec plugin (client.authentication.k8s.io). Concurrent requests share one run. */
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
  const interactive = exec['interactiveMode'] !== 'Never' && isatty(0)
  if (exec['interactiveMode'] === 'Always' && !interactive) {
    throw new SettingsError(`${plugin} has interactiveMode Always. Run this command in a terminal.`)
  }
  const spec = {
    interactive,
    cluster: exec['provideClusterInfo'] ? infoOf(reach) : undefined,
  }
  const info = { apiVersion: exec['apiVersion'], kind: 'ExecCredential', spec }
  const added = listOf(exec['env'])
    .map(fieldsOf)
    .map(({ name, value }) => [String(name), String(value)] as const)
  const child = spawn(
    command.includes('/') ? user.resolve(command) : command,
    listOf(exec['args']).map(String),
    {
      env: {
        ...environment,
        ...Object.fromEntries(added),
        KUBERNETES_EXEC_INFO: JSON.stringify(info),
      },
      stdio: interactive ? ['inherit', 'pipe', 'inherit'] : ['ignore', 'pipe', 'pipe'],
      timeout: PLUGIN_MS_MAX,
    },
  )
  const stdout = await outputOf(child).catch((error: unknown) => {
    const hint = typeof exec['installHint'] === 'string' ? ` ${exec['installHint']}` : ''
    if (fieldsOf(error)['code'] === 'ENOENT')
      throw new SettingsError(`${plugin} is not installed.${hint}`)
    throw new SettingsError(`${plugin} failed: ${messageOf(error)}`)
  })
  const issued = issuedOf(stdout)
  if (issued !== undefined) return issued
  throw new SettingsError(
    `${plugin} did not print an ExecCredential with a token or a certificate.`,
  )
}

/**
 * Collects the kubeconfig credential plugin's stdout. Its stderr is forwarded live, because it may show a login
 * code that the user needs now.
 */
async function outputOf(child: ChildProcess): Promise<string> {
  let [stdout, stderr] = ['', '']
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    if (stdout.length < OUTPUT_CHARACTERS_MAX) stdout += text
  })
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    process.stderr.write(text)
    stderr = (stderr + text).slice(-QUOTED_CHARACTERS_MAX)
  })
  const [code, signal] = (await once(child, 'close')) as [number | null, string | null]
  if (code === 0) return stdout
  throw new Error(`it exited with ${signal ?? `code ${code}`}. ${stderr}`.trim())
}

function infoOf({ server, trusted, serverName, skipsVerification, proxy }: Reach): object {
  return {
    server: server.href.replace(/\/$/, ''),
    'certificate-authority-data': trusted && Buffer.from(trusted).toString('base64'),
    'tls-server-name': serverName,
    'insecure-skip-tls-verify': skipsVerification,
    'proxy-url': proxy?.url.href,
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
