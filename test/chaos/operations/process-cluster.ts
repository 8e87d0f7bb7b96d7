import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Doors } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { Prng } from '@samsa/testkit'
import { ClientIncarnation, type ClientEnvironment } from '../../sim/cluster/cluster-client.ts'
import { OperatedCluster } from '../../sim/cluster/operated-cluster.ts'
import { Recorder } from '../cluster/recorder.ts'
import { copyProgram } from '../support/copy-program.ts'
import { Links } from './links.ts'
import { addressOf, MACHINES, NodeProcess } from './node-process.ts'

function createClientContext(
  seed: number,
  name: string,
  record: ClientEnvironment['record'],
): ClientEnvironment {
  const bootstrap = MACHINES.map(addressOf)
  return { random: Prng.of(seed, name), bootstrap, nowMs: () => performance.now(), record }
}

/**
 * A chaos test's cluster: node processes, their clients, and a directory for their logs and the recorded client
 * operations.
 */
export class ProcessCluster extends OperatedCluster<NodeProcess> {
  readonly directory: string
  readonly nodes: readonly NodeProcess[]
  readonly links: Links
  /** The operations of all clients, in chronological order. */
  readonly history: Recorder
  /** Rejects with the first error that fails the chaos run. */
  readonly failed: Promise<never>
  readonly fail: (error: Error) => void
  acknowledged: number
  readonly #seed: number
  readonly #doors: Doors

  constructor(seed: number) {
    const doors = createNodeDoors()
    super(
      new ClientIncarnation(
        'operator',
        createClientContext(seed, 'operator', () => undefined),
        doors,
      ),
    )
    const { promise, reject } = Promise.withResolvers<never>()
    this.failed = promise
    this.fail = reject
    this.directory = mkdtempSync(join(tmpdir(), 'samsa-chaos-'))
    this.links = new Links()
    this.history = new Recorder(join(this.directory, 'clients.history'), 'clients')
    this.acknowledged = 0
    this.#seed = seed
    this.#doors = doors
    const { directory, links } = this
    const context = { directory, links, program: copyProgram(directory), fail: reject }
    this.nodes = MACHINES.map((machine) => new NodeProcess(machine, context))
  }

  /** Appends a line to the run's event log, the file `story`. */
  trace(what: string): void {
    appendFileSync(join(this.directory, 'story'), `${new Date().toISOString()} ${what}\n`)
  }

  /** Starts a client. The returned function stops it and waits for it to finish. */
  client(name: string, work: (client: ClientIncarnation) => Promise<void>): () => Promise<void> {
    const context = createClientContext(this.#seed, name, (operation) => {
      if (operation.kind === 'acknowledged') this.acknowledged++
      this.history.record(operation)
    })
    const client = new ClientIncarnation(name, context, this.#doors)
    const working = work(client).catch((error: unknown) => {
      this.fail(new Error(`${name}: ${String(error)}`, { cause: error }))
    })
    return () => {
      client.isOver = true
      return working
    }
  }

  async halt(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.retire()))
  }

  /** Stops the nodes and deletes the test run's directory, unless it is to be kept for debugging. */
  async dispose(keepsEvidence: boolean): Promise<void> {
    await this.halt()
    for (const { files } of this.nodes) {
      if (keepsEvidence) files.keep()
      files.unmount()
    }
    if (!keepsEvidence) rmSync(this.directory, { recursive: true, force: true })
  }
}
