import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { listenerNames, authorizationProperties } from '../../support/rights/users.ts'
import type { ToolOutcome } from './apache-tools.ts'
import { waitUntilApplied } from './caught-up.ts'
import { loginFile, SCRAM_MODULE, type ScramLogin, tokenLogin } from './client-settings.ts'
import type { ToolShell } from './tool-shell.ts'

/**
 * Extra listeners for the security tool tests, beyond those that the authorization tests use. Each is named after
 * its security protocol.
 */
const furtherListeners = ['SASL_PLAINTEXT', 'SASL_SSL', 'SSL'] as const
export const securedListeners: readonly string[] = [...listenerNames, ...furtherListeners]
export type PortOf = (listener: string) => number

/** Extends `authorizationProperties` with listeners for SCRAM and TLS. */
export function securedProperties(portOf: PortOf): readonly string[] {
  const addresses = furtherListeners.map((name) => `${name}://127.0.0.1:${portOf(name)}`)
  const further: Readonly<Record<string, readonly string[]>> = {
    listeners: addresses,
    'advertised.listeners': addresses,
    'listener.security.protocol.map': furtherListeners.map((name) => `${name}:${name}`),
  }
  return [
    ...authorizationProperties(portOf).map((line) =>
      [line, ...(further[line.split('=')[0]!] ?? [])].join(','),
    ),
    'listener.name.sasl_plaintext.sasl.enabled.mechanisms=SCRAM-SHA-256',
    `listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=${SCRAM_MODULE} required;`,
    'listener.name.sasl_ssl.sasl.enabled.mechanisms=SCRAM-SHA-512',
    `listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=${SCRAM_MODULE} required;`,
  ]
}

const CHANGES = / --(add|remove|alter|create|renew|expire) /
const HOUR_MS = 3_600_000

/** Runs Apache Kafka's tools against the PLAINTEXT and SASL_PLAINTEXT listeners of a Samsa or Apache Kafka broker. */
export class SecurityToolRunner {
  readonly portOf: PortOf
  /** The most recently created delegation token. */
  token: ScramLogin | undefined
  readonly #shell: ToolShell
  readonly #folder: string

  constructor(shell: ToolShell, directory: string, portOf: PortOf) {
    this.portOf = portOf
    this.#shell = shell
    this.#folder = directory
  }

  /** Runs the command of a `SecurityStep`, and waits until the broker has applied what it changed. */
  async run(command: string): Promise<ToolOutcome> {
    const [args = '', user] = command.replace('HMAC', this.token?.password ?? '').split(' as ')
    const [tool = '', ...argv] = args.split(' ')
    if (user !== undefined) argv.push('--command-config', await this.#loginFileOf(user))
    const bootstrap = `127.0.0.1:${this.portOf(user === undefined ? 'PLAINTEXT' : 'SASL_PLAINTEXT')}`
    const step = { tool, arguments: ['--bootstrap-server', bootstrap, ...argv] }
    const { exitCode, output } = await this.#shell.run(step, {
      bootstrap,
      controller: '',
      directory: '',
    })
    if (output.includes('Created delegation token')) this.token = tokenLogin(output)
    if (exitCode === 0 && CHANGES.test(command)) await waitUntilApplied(this.portOf('PLAINTEXT'))
    return {
      exitCode,
      output: comparable(
        output.replaceAll(bootstrap, 'BOOTSTRAP').replaceAll(this.#folder, 'FOLDER'),
      ),
    }
  }

  /** Runs the commands in order. Rejects if one fails. */
  async runAll(...commands: readonly string[]): Promise<void> {
    for (const command of commands) {
      const { exitCode, output } = await this.run(command)
      if (exitCode !== 0) throw new Error(`${command} exited with code ${exitCode}: ${output}`)
    }
  }

  async #loginFileOf(username: string): Promise<string> {
    const file = join(this.#folder, 'login.properties')
    await mkdir(this.#folder, { recursive: true })
    await writeFile(
      file,
      loginFile(username === 'token' ? this.token! : { username, password: `${username}-secret` }),
    )
    return file
  }
}

/**
 * Normalizes output for comparison: removes stack frames and token secrets, shows dates as hours from now, and
 * sorts lines, many of which are in hash order.
 */
function comparable(output: string): string {
  return (
    output
      .replaceAll(/^(\s+at |\s+\.\.\. \d+ more|\[\d{4}-).*/gm, '')
      .replaceAll(/[ \t]+/g, ' ')
      .replaceAll(/[\w+/]{86}==/g, 'HMAC')
      .replaceAll(/^[\w-]{22}(?= HMAC)|(?<=tokenId : )[\w-]{22}/gm, 'ID')
      .replaceAll(
        /\d{4}-\d\d-\d\dT\d\d:\d\d/g,
        (date) => `+${Math.round((Date.parse(date) - Date.now()) / HOUR_MS)}h`,
      )
      .replaceAll(/(?<= are )SCRAM.*/g, (list) => list.split(', ').toSorted().join(', '))
      // Apache Kafka's error message includes its request object, with memory addresses.
      .replaceAll(
        /(?<=ClusterAuthorizationException: )Request Request\(.*/g,
        'Cluster authorization failed.',
      )
      // Split the output into blocks for sorting, keeping ACL entries in the same block as their resource.
      .split(/\n(?! \(principal)/)
      .map((block) =>
        block
          .split('\n')
          .map((line) => line.trim())
          .toSorted()
          .join('\n'),
      )
      .filter((block) => block !== '')
      .toSorted()
      .join('\n')
  )
}
