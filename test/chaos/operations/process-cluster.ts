import { execFileSync } from 'node:child_process'
import { appendFileSync, cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Doors } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { Prng } from '@samsa/testkit'
import { ClientLife, type LifePlace } from '../../sim/cluster/cluster-client.ts'
import { OperatedCluster } from '../../sim/cluster/operated-cluster.ts'
import { programs } from '../../support/samsa-server.ts'
import { Recorder } from '../cluster/recorder.ts'
import { Links } from './links.ts'
import { addressOf, MACHINES, NodeProcess } from './node-process.ts'

const cli = fileURLToPath(new URL('../../../packages/cli/', import.meta.url))

/** A copy of the bundle: nodes start again and again, and sources may change meanwhile. */
function copyProgram(folder: string): string {
  execFileSync(process.execPath, [programs.bundle, '--version'], { stdio: 'ignore' })
  const filter = (path: string): boolean => !path.endsWith('.map')
  cpSync(join(cli, 'dist'), join(folder, 'program'), { recursive: true, filter })
  symlinkSync(join(cli, 'node_modules'), join(folder, 'node_modules'))
  return join(folder, 'program', 'samsa.cjs')
}

function placeOf(seed: number, name: string, record: LifePlace['record']): LifePlace {
  const bootstrap = MACHINES.map(addressOf)
  return { random: Prng.of(seed, name), bootstrap, nowMs: () => performance.now(), record }
}

/** Nodes as processes, clients around them, and a folder with all that both have said. */
export class ProcessCluster extends OperatedCluster<NodeProcess> {
  readonly folder: string
  readonly nodes: readonly NodeProcess[]
  readonly links: Links
  /** Of all clients, in the order in which it happened. */
  readonly history: Recorder
  /** Rejects with the first thing that must not happen. */
  readonly failed: Promise<never>
  readonly fail: (error: Error) => void
  acknowledged: number
  readonly #seed: number
  readonly #doors: Doors

  constructor(seed: number) {
    const doors = createNodeDoors()
    super(
      new ClientLife(
        'operator',
        placeOf(seed, 'operator', () => undefined),
        doors,
      ),
    )
    const { promise, reject } = Promise.withResolvers<never>()
    this.failed = promise
    this.fail = reject
    this.folder = mkdtempSync(join(tmpdir(), 'samsa-chaos-'))
    this.links = new Links()
    this.history = new Recorder(join(this.folder, 'clients.history'), 'clients')
    this.acknowledged = 0
    this.#seed = seed
    this.#doors = doors
    const { folder, links } = this
    const place = { folder, links, program: copyProgram(folder), fail: reject }
    this.nodes = MACHINES.map((machine) => new NodeProcess(machine, place))
  }

  /** Into the file `story`. */
  tell(what: string): void {
    appendFileSync(join(this.folder, 'story'), `${new Date().toISOString()} ${what}\n`)
  }

  /** Starts a client; the returned function has it end its work. */
  client(name: string, work: (life: ClientLife) => Promise<void>): () => Promise<void> {
    const place = placeOf(this.#seed, name, (operation) => {
      if (operation.kind === 'acknowledged') this.acknowledged++
      this.history.tell(operation)
    })
    const life = new ClientLife(name, place, this.#doors)
    const working = work(life).catch((error: unknown) => {
      this.fail(new Error(`${name}: ${String(error)}`, { cause: error }))
    })
    return () => {
      life.isOver = true
      return working
    }
  }

  /** Ends all nodes for good. */
  async halt(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.retire()))
  }

  /** Of the folder either nothing is left, or everything. */
  async dispose(keepsEvidence: boolean): Promise<void> {
    await this.halt()
    for (const { files } of this.nodes) {
      if (keepsEvidence) files.keep()
      files.unmount()
    }
    if (!keepsEvidence) rmSync(this.folder, { recursive: true, force: true })
  }
}
