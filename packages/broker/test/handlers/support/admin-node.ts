import { type NodeId, nodeId, silentLogger } from '@samsa/base'
import type { Api } from '@samsa/protocol'
import { type AnyHandler, type Authorizer, HandlerTable, InnerRequests } from '@samsa/network'
import { LayeredNodeConfig } from '../../../src/node/layered-node-config.ts'
import { RefusedTopics } from '../../../src/answers/refused-topics.ts'
import { brokerHandlers, controllerHandlers } from '../../../src/handlers/table.ts'
import { InnerConnection } from '../../../src/quorum/inner-connection.ts'
import { allowEverything, THIS_NODE } from '../../../src/security/authorizer.ts'
import type { ReplicaManager } from '@samsa/replica'
import type { NodeServices } from '../../../src/handlers/services.ts'
import { startupWith } from '@samsa/config/test-support'
import { ControllerBench } from '@samsa/metadata/test-support'
import { CountingRandom, StillClock } from '@samsa/testkit/by-hand'
import { type AnyServices, CLOSED, TestClient } from '../../replica/support/test-client.ts'
import type { TestNode } from '../../replica/support/test-node.ts'
import { denyEverything } from './deny-everything.ts'

const nothingHosted: Partial<ReplicaManager> = {
  topicById: () => undefined,
  whenOpened: () => undefined,
}

export interface AdminNodeOptions {
  /** Brokers that are registered and open; this node is number 1. */
  readonly brokers?: number
  readonly properties?: Readonly<Record<string, string>>
  readonly authorizer?: Authorizer
  /** What its listener serves: what brokers do where absent. */
  readonly handlers?: readonly AnyHandler<AnyServices>[]
  /** Hosts the partitions of this node and has its time; without it there are no logs. */
  readonly data?: TestNode
}

/**
 * A node as far as admin requests care: its controller on a log in memory, its image, its
 * configuration, and a client on a real connection. Every answered request is checked to leave an
 * image that a replay of the log arrives at as well.
 */
export class AdminNode implements Disposable {
  readonly bench: ControllerBench
  readonly services: NodeServices
  readonly client: TestClient
  readonly nodeId: NodeId = nodeId(1)

  constructor(options: AdminNodeOptions = {}) {
    this.bench = new ControllerBench().addBrokers(options.brokers ?? 1)
    const config = new LayeredNodeConfig(startupWith(options.properties), silentLogger)
    this.bench.loader.subscribe(config)
    const { data } = options
    // Not the bench's: that one runs whatever waits.
    const clock = data?.clock ?? new StillClock()
    if (data !== undefined) this.bench.loader.subscribe(data.replicas)
    const self = new InnerConnection('CONTROLLER', THIS_NODE)
    const services: Partial<AnyServices> = {
      innerRequests: () => inner,
      missingBrokers: { heartbeat: () => undefined },
      toController: { ask: (api, request) => inner.ask(api, request, self) },
      nodeId: this.nodeId,
      clusterId: '29QOjU-O7zyIhi_lXehRmg',
      clock,
      random: new CountingRandom(),
      logger: silentLogger,
      config,
      authorizer: options.authorizer ?? allowEverything,
      advertised: (_listener, local) => ({ host: 'dialled', port: local.port }),
      metadata: this.bench.loader,
      controller: this.bench.controller,
      quorum: this.bench.raft,
      replicas: data?.replicas ?? (nothingHosted as ReplicaManager),
      refusedTopics: new RefusedTopics(clock, silentLogger),
    }
    // Admin handlers reach nothing else.
    this.services = services as AnyServices
    const inner = new InnerRequests(new HandlerTable(controllerHandlers), services as AnyServices)
    this.client = new TestClient(this.services, options.handlers ?? brokerHandlers)
  }

  /** The answer, once what it waits for is committed. */
  async ask<Request, Response>(
    api: Api<Request, Response>,
    version: number,
    request: Request,
  ): Promise<Response> {
    const answer = this.client.tryCall(api, version, request)
    this.bench.commit()
    const response = await answer
    if (response === CLOSED) throw new Error('the node hung up')
    this.bench.expectReplayed()
    return response
  }

  [Symbol.dispose](): void {
    this.client[Symbol.dispose]()
  }
}

/** Nobody may do anything but what is listed, as `operation type name`. */
export function allowing(...rights: readonly string[]): Authorizer {
  return {
    ...denyEverything,
    allows: ({ connection }, operation, { type, name }) =>
      connection.principal === THIS_NODE || rights.includes(`${operation} ${type} ${name}`),
  }
}
