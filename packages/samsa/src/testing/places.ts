import type { Address } from '@samsa/base'
import {
  type ClusterNode,
  clusterNodeProperties,
  loneNodeProperties,
  WAIT_FOR_AUTO_CREATED_TOPICS,
} from '@samsa/broker'
import { freePorts } from '@samsa/broker/server'
import type { LocalSecurity } from '@samsa/cli/local'

const HOST = '127.0.0.1'

/** Nobody waits for another machine or for another process, so that patience only costs time. */
const sharingOneThread: readonly string[] = [
  // A node that stops waits until the others have said that they know its successors.
  'broker.heartbeat.interval.ms=200',
  // A replica that comes back may be in sync at its second fetch only.
  'replica.fetch.wait.max.ms=200',
  'controller.quorum.election.timeout.ms=200',
  'controller.quorum.election.backoff.max.ms=200',
  // A leader holds a fetch back for half a second.
  'controller.quorum.fetch.timeout.ms=1000',
]

/** Where the nodes of a test are reached, and what their `server.properties` say. */
export class Places {
  readonly #ids: readonly number[]
  /** Of the node's clients by its id; 0 until the system has chosen one. */
  readonly #ports: Map<number, number>
  /** For other nodes and our own client; the same ports, unless those of clients are secured. */
  readonly #plainPorts: Map<number, number>
  readonly #security: LocalSecurity | undefined
  readonly #controllerPorts: Map<number, number>

  /** Clients reach the nodes on ports from `port` on; 0 for free ones. */
  constructor(ids: readonly number[], port: number, security?: LocalSecurity) {
    this.#security = security
    this.#plainPorts = new Map()
    this.#ids = ids
    this.#ports = new Map(ids.map((id, index) => [id, port === 0 ? 0 : port + index]))
    this.#controllerPorts = new Map()
  }

  /** A quorum has to know its members' addresses before any of them runs; somebody may take them meanwhile. */
  async chooseControllerPorts(): Promise<void> {
    if (this.#ids.length === 1) return
    const ports = await freePorts(HOST, this.#ids.length)
    for (const [index, id] of this.#ids.entries()) this.#controllerPorts.set(id, ports[index]!)
  }

  isControllerPort(port: number): boolean {
    return [...this.#controllerPorts.values()].includes(port)
  }

  addressOf(id: number): { readonly host: string; readonly port: number } {
    return { host: HOST, port: this.#ports.get(id)! }
  }

  plainAddressOf(id: number): Address {
    return { host: HOST, port: this.#plainPorts.get(id) ?? 0 }
  }

  /** The node keeps the ports of these listeners. */
  keep(id: number, addresses: ReadonlyMap<string, Address>): void {
    this.#ports.set(id, addresses.get(this.#security?.protocol ?? 'PLAINTEXT')?.port ?? 0)
    this.#plainPorts.set(id, addresses.get('PLAINTEXT')?.port ?? 0)
  }

  propertiesOf(id: number, logDir: string): string {
    const properties =
      this.#ids.length === 1
        ? loneNodeProperties({ logDir, ...this.addressOf(id) })
        : clusterNodeProperties(
            this.#nodeOf(id, logDir),
            this.#ids.map((it) => this.#nodeOf(it, '')),
          )
    return [
      properties,
      this.#security?.nodeProperties({
        ...this.#nodeOf(id, logDir),
        plainPort: this.plainAddressOf(id).port,
      }) ?? '',
      WAIT_FOR_AUTO_CREATED_TOPICS,
      // One is enough for the groups of a test, and is there sooner.
      'offsets.topic.num.partitions=1',
      ...(this.#ids.length === 1 ? [] : sharingOneThread),
    ].join('\n')
  }

  #nodeOf(id: number, logDir: string): ClusterNode {
    return { id, logDir, ...this.addressOf(id), controllerPort: this.#controllerPorts.get(id) ?? 0 }
  }
}
