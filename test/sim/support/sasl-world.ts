import { plainLogger } from '@samsa/base'
import { formatNode, type RunningNode } from '@samsa/broker'
import { ClientConnection, type ClusterOptions } from '@samsa/client'
import {
  clientProperties,
  loginModules,
  type MechanismName,
  readSaslLogin,
  type SaslLogin,
  scramMechanisms,
  scramUser,
} from '@samsa/security'
import { type SimHost, Simulation } from '@samsa/testkit'
import { simulatedConfig, simulatedTools, startSimulatedNode } from './simulated-node.ts'

export const LISTENER = 'listener.name.secure'

const settings: readonly string[] = [
  'listeners=PLAINTEXT://:9092,SECURE://:9094,CONTROLLER://:9093',
  'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECURE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
  `${LISTENER}.plain.sasl.jaas.config=${loginModules.PLAIN} required user_alice="alice-secret" user_bob="bob-secret";`,
  'delegation.token.secret.key=token-secret',
]

/** A node with SASL on port 9094. alice can authenticate with PLAIN and SCRAM, bob with PLAIN. */
export class SaslWorld {
  readonly simulation: Simulation = new Simulation({ seed: 1 })
  readonly node: SimHost = this.simulation.host('node')
  readonly client: SimHost = this.simulation.host('client')
  readonly logged: string[] = []

  async start(overrides: readonly string[]): Promise<RunningNode> {
    const { doors } = this.node
    const scramUsers = scramMechanisms.map((mechanism) =>
      scramUser({ name: 'alice', mechanism, password: 'alice-secret' }, doors.random),
    )
    await formatNode({ config: simulatedConfig(), doors, tools: simulatedTools(), scramUsers })
    const logger = plainLogger({
      level: 'debug',
      clock: doors.clock,
      writeLine: (line) => void this.logged.push(line),
    })
    return startSimulatedNode(this.node, [...settings, ...overrides], logger)
  }

  login(mechanism: MechanismName, user = 'alice', password = 'alice-secret', more = ''): SaslLogin {
    const jaas = `${loginModules[mechanism]} required username="${user}" password="${password}" ${more};`
    const given = new Map([
      ['sasl.mechanism', mechanism],
      ['sasl.jaas.config', jaas],
    ])
    return readSaslLogin(clientProperties(given), this.client.doors)
  }

  options(login: SaslLogin | undefined): ClusterOptions {
    const bootstrap = [{ host: 'node', port: 9094 }]
    return { ...this.client.doors, bootstrap, clientId: 'test', security: { login } }
  }

  /** Opens a connection, and authenticates if a SASL login is given. Otherwise it sends only ApiVersions. */
  connect(login?: SaslLogin, port = 9094): Promise<ClientConnection> {
    const limits = { requestMsMax: 120_000, responseBytesMax: 1_000_000 }
    return ClientConnection.open({ host: 'node', port }, { ...this.options(login), ...limits })
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.simulation.after(ms, resolve)
    })
  }
}

/** Wraps a test body so that it runs against a new node with SASL. */
export function withSasl(
  play: (world: SaslWorld) => Promise<void>,
  overrides: readonly string[] = [],
): () => Promise<void> {
  return () => {
    const world = new SaslWorld()
    return world.simulation.complete(async () => {
      await world.start(overrides)
      await play(world)
    })
  }
}
