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

/** Copies the bundle, because nodes restart many times and the sources may change during the run. */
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

/** Node processes, their clients, and a directory with the logs and history of both. */
export class ProcessCluster extends OperatedCluster<NodeProcess> {
  readonly folder: string
  readonly nodes: readonly NodeProcess[]
  readonly links: Links
  /** The operations of all clients, in chronological order. */
  readonly history: Recorder
  /** Rejects with the first failure. */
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

  /** Appends a line to the run's event log, the file `story`. */
  tell(what: string): void {
    appendFileSync(join(this.folder, 'story'), `${new Date().toISOString()} ${what}\n`)
  }

  /** Starts a client. The returned function stops it and waits for it to finish. */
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

  /** Kills all nodes permanently. */
  async halt(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.retire()))
  }

  /** Deletes the run's directory, or keeps all of it if `keepsEvidence` is set. */
  async dispose(keepsEvidence: boolean): Promise<void> {
    await this.halt()
    for (const { files } of this.nodes) {
      if (keepsEvidence) files.keep()
      files.unmount()
    }
    if (!keepsEvidence) rmSync(this.folder, { recursive: true, force: true })
  }
}
