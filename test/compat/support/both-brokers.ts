import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Address } from '@samsa/base'
import type { BrokerProcess } from '../../support/broker-process.ts'
import { ApacheKafka, type ToolOutcome, type ToolStep } from './apache-tools.ts'
import { freePortPair } from '../../support/free-ports.ts'
import { ToolShell } from './tool-shell.ts'
import { startBundled } from './bundled-node.ts'

export interface Side {
  readonly bootstrap: string
  /** The listener for controllers. */
  readonly controller: string
  /** The same for both: where steps find their files. */
  readonly folder: string
}

/** What Apache Kafka and Samsa make of the same thing. */
export interface Outcomes<Outcome> {
  readonly theirs: Outcome
  readonly ours: Outcome
}

/** Apache Kafka and Samsa side by side, one fresh node each, with the tools to ask them. */
export class BothBrokers {
  readonly apache: Side
  readonly samsa: Side
  readonly folder: string
  readonly #apache: ApacheKafka
  readonly #samsa: BrokerProcess
  readonly #tools: ToolShell

  private constructor(folder: string, apache: ApacheKafka, samsa: BrokerProcess, tools: ToolShell) {
    this.folder = folder
    this.apache = { bootstrap: apache.bootstrap, controller: apache.controller, folder }
    this.samsa = {
      bootstrap: samsa.bootstrap,
      controller: samsa.ready.listeners['CONTROLLER'] ?? '',
      folder,
    }
    this.#apache = apache
    this.#samsa = samsa
    this.#tools = tools
  }

  static async start(kit: string): Promise<BothBrokers> {
    const folder = await mkdtemp(join(tmpdir(), 'samsa-both-'))
    const ports = await freePortPair()
    const apache = await ApacheKafka.start(kit, join(folder, 'apache'), ports, [
      'group.initial.rebalance.delay.ms=0',
    ])
    return new BothBrokers(folder, apache, await startBundled(), await ToolShell.start(kit))
  }

  /** Does the same to both, one after the other. */
  async each<Outcome>(work: (side: Side) => Promise<Outcome>): Promise<Outcomes<Outcome>> {
    const theirs = await work(this.apache)
    return { theirs, ours: await work(this.samsa) }
  }

  runTool(step: ToolStep): Promise<Outcomes<ToolOutcome>> {
    return this.each((side) => this.#tools.run(step, side))
  }

  async dispose(): Promise<void> {
    await Promise.all([this.#tools.close(), this.#samsa.dispose(), this.#apache.stop()])
    await rm(this.folder, { recursive: true, force: true })
  }
}

export function addressOf(hostAndPort: string): Address {
  const [host = '', port] = hostAndPort.split(':')
  return { host, port: Number(port) }
}
