/**
 * What the mirror commands need from `connectors.cjs`. That script has its own copy of every class, so only plain data
 * and interfaces cross this boundary. Import this file only through `withRuntime`.
 */
import type { Logger } from '@samsa/base'
import { NodeClock, NodeNet, NodeRandom } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators, nodeCredentialAccess } from '@samsa/client/node'
import { type ClientEnvironment, readClientOptions } from '@samsa/client/properties'
import type { Properties } from '@samsa/connect/api'
import { createLocalHost, type PluginHost } from '@samsa/connect/host'
import { corePlugins } from '@samsa/connect/plugins'
import { mirrorConnectors } from '@samsa/mirror'
import * as dedicated from '@samsa/mirror/dedicated'

export { findSizeProblem, keepsNames, selectTopics, sharesAddress } from '@samsa/mirror/dedicated'

export class MirrorRuntime {
  readonly #clients: ClientEnvironment = {
    ...nodeCredentialAccess,
    clock: new NodeClock(),
    net: new NodeNet(),
    random: new NodeRandom(),
    tools: createBatchTools(loadNodeAccelerators()),
    variables: process.env,
    clientId: 'samsa',
  }

  plan(
    given: Properties,
    workerKeys: readonly string[],
    targets: readonly string[],
  ): dedicated.MirrorPlan {
    return dedicated.planMirror(given, { plugins: mirrorConnectors, workerKeys }, targets)
  }

  /** The connectors run in the main thread, because a thread for each would multiply the memory of the process. */
  createHost(worker: Properties, logger: Logger, version: string): PluginHost {
    const plugins = [...mirrorConnectors, ...corePlugins]
    return createLocalHost({ plugins, worker, logger, version, clients: this.#clients })
  }

  async readStoredFlows(connection: Properties): Promise<readonly Properties[]> {
    const given = new Map(Object.entries(connection))
    const byKind = { admin: given, producer: given, consumer: given }
    return dedicated.readStoredFlows(await readClientOptions(byKind, this.#clients))
  }
}
