import { type Doors, LogThrottle, type NamedLoggers } from '@samsa/base'
import { fetchHttps, sendHttp } from '@samsa/base/node'
import { type ConfigLayers, type Endpoint, usesSasl } from '@samsa/config'
import type { ClientSecurity } from '@samsa/security'
import { readJaasFile } from '../security/sasl/jaas-file.ts'
import { NodeSasl, type NodeSaslOptions } from '../security/sasl/node-sasl.ts'
import type { StoredCredentials } from '../security/sasl/stored-accounts.ts'
import { NodeCertificates } from '../security/tls/node-certificates.ts'
import { readTlsEnds } from '../security/tls/tls-ends.ts'
import { TlsInputs } from '../security/tls/tls-inputs.ts'
import { tlsPropertiesOf, tlsUsesOf } from '../security/tls/tls-uses.ts'
import type { LayeredNodeConfig } from './layered-node-config.ts'

export interface NodeSecurityOptions {
  readonly config: LayeredNodeConfig
  readonly doors: Doors
  readonly loggers: NamedLoggers
  /**
   * Returns the credentials against which SASL logins are checked. Called only after the node has started
   * listening.
   */
  readonly credentials: () => StoredCredentials
  /** Restricts the setup to this listener, which was added at runtime. If absent, it covers the static listeners. */
  readonly listener?: Endpoint
}

type SecurityConfig = NodeSaslOptions['config']

/** Returns the node's config as if the node had only the given listener, or all static ones if none is given. */
function scopedConfig(
  { config, listener }: NodeSecurityOptions,
  proposed?: ConfigLayers,
): SecurityConfig {
  if (listener === undefined) return config
  const securityProtocols = new Map([[listener.name, listener.securityProtocol]])
  return {
    startup: { ...config.startup, listeners: [listener], securityProtocols },
    get layers() {
      return proposed ?? config.layers
    },
    live: (read) => config.live(read),
    isSet: (key) => config.isSet(key),
    number: (key) => config.number(key),
    optionalText: (key) => config.optionalText(key),
  }
}

const TRUSTSTORE_BYTES_MAX = 16_777_216
const LOG_INTERVAL_MS = 60_000

/** TLS and SASL for a node's listeners and for its connections to other nodes. */
export class NodeSecurity {
  readonly #options: NodeSecurityOptions
  #config: SecurityConfig
  readonly #failures: LogThrottle
  readonly #closed = new AbortController()
  #certificates: NodeCertificates | undefined = undefined
  #sasl: NodeSasl | undefined = undefined

  constructor(options: NodeSecurityOptions) {
    this.#options = options
    this.#config = scopedConfig(options)
    this.#failures = new LogThrottle(options.doors.clock, LOG_INTERVAL_MS)
  }

  /** Rejects with `SecurityConfigError` if a new listener could not use the proposed configs. */
  static async check(options: NodeSecurityOptions, proposed: ConfigLayers): Promise<void> {
    const { clock, disk, net } = options.doors
    const trial = new NodeSecurity(options)
    trial.#config = scopedConfig(options, proposed)
    // Close the trial setup first, so that it does not fetch OAuth keys.
    trial.close()
    await trial.open()
    for (const use of tlsUsesOf(trial.#config.startup)) {
      const inputs = new TlsInputs(tlsPropertiesOf(proposed, use), disk)
      await readTlsEnds(use, inputs, net.tls!(), clock.wallMs())
    }
  }

  /** The node's TLS certificates; undefined if the node neither serves nor connects to a TLS listener. */
  get certificates(): NodeCertificates | undefined {
    return this.#certificates
  }

  /** The node's SASL setup; undefined if the node neither serves nor connects to a SASL listener. */
  get sasl(): NodeSasl | undefined {
    return this.#sasl
  }

  /** Sets up TLS and SASL. Call before the node listens or connects. Rejects with `SecurityConfigError`. */
  async open(): Promise<void> {
    if (tlsUsesOf(this.#config.startup).length > 0) this.#openTls()
    if (usesSasl(this.#config.startup)) await this.#openSasl()
  }

  /** Client security settings for connecting to the named listener on other nodes; undefined for PLAINTEXT. */
  toListener(name: string): ClientSecurity | undefined {
    const protocol = this.#options.config.startup.securityProtocols.get(name)
    if (protocol === 'PLAINTEXT') return undefined
    return {
      tls: this.#certificates?.toListener(name),
      login: this.#sasl?.loginAt(name),
      onFailure: (reason) => this.#logFailure(name, reason),
    }
  }

  close(): void {
    this.#closed.abort()
    this.#certificates?.close()
  }

  #openTls(): void {
    const { doors, loggers } = this.#options
    const config = this.#config
    const logger = loggers.get('kafka.network')
    this.#certificates = new NodeCertificates({ ...doors, config, logger })
  }

  async #openSasl(): Promise<void> {
    const { credentials: stored, doors, loggers } = this.#options
    const config = this.#config
    const jaasFile = await readJaasFile(config.startup, doors.disk)
    const logger = loggers.get('kafka.network')
    const readFile = (path: string): Promise<Uint8Array> =>
      doors.disk.readFile(path, TRUSTSTORE_BYTES_MAX)
    const oauth = { fetchHttp: sendHttp, fetchHttps, readFile }
    const { signal } = this.#closed
    this.#sasl = new NodeSasl({ ...doors, oauth, signal, config, logger, jaasFile, stored })
  }

  #logFailure(listener: string, reason: string): void {
    if (!this.#failures.take(reason)) return
    const logger = this.#options.loggers.get('kafka.network')
    logger.log('error', 'authentication with another node failed', { listener, reason })
  }
}
