import type { Doors, NamedLoggers } from '@samsa/base'
import type { ClientSecurity } from '@samsa/security'
import type { LayeredNodeConfig } from './layered-node-config.ts'

export interface NodeSecurityOptions {
  readonly config: LayeredNodeConfig
  readonly doors: Doors
  readonly loggers: NamedLoggers
}

/** TLS and SASL of a node: of its listeners, and of the connections that it opens to other nodes. */
export class NodeSecurity {
  readonly #options: NodeSecurityOptions

  constructor(options: NodeSecurityOptions) {
    this.#options = options
  }

  /** Before the node listens or dials. Rejects with `SecurityConfigError`. */
  async open(): Promise<void> {}

  /** For connections to the listener of that name on other nodes. */
  toListener(name: string): ClientSecurity | undefined {
    const protocol = this.#options.config.startup.securityProtocols.get(name)
    return protocol === 'PLAINTEXT' ? undefined : {}
  }

  close(): void {}
}
