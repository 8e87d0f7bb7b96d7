import type { Prng } from '@samsa/testkit'
import { powerCutImages } from './disks.ts'
import type { Trouble } from './links.ts'
import type { NodeProcess } from './node-process.ts'
import type { ProcessCluster } from './process-cluster.ts'

const CUT = Number.POSITIVE_INFINITY

export interface Blow {
  readonly cluster: ProcessCluster
  readonly node: NodeProcess
  readonly random: Prng
  /** Resolves when the fault's duration has elapsed. */
  readonly last: () => Promise<void>
}

/** Injects a fault into a node. Resolves when the fault has ended, with an optional note for the table. */
type Fault = (blow: Blow) => Promise<string | undefined>

/** Kills the node, applies `change` while it is down, and restarts it. */
async function down({ last, node }: Blow, change?: () => unknown): Promise<undefined> {
  await node.kill()
  await change?.()
  await last()
  node.start()
}

async function troubled({ cluster, last }: Blow, trouble: Trouble): Promise<undefined> {
  cluster.links.set(trouble)
  await last()
  cluster.links.set()
}

/** Only one node at a time loses data, and only while all replicas are in sync. Samsa guarantees no more than that. */
export const faults: Readonly<Record<string, Fault>> = {
  SIGKILL: (blow) => down(blow),
  async 'SIGKILL of all'({ cluster: { nodes }, last }) {
    await Promise.all(nodes.map((node) => node.kill()))
    await last()
    for (const node of nodes) node.start()
    return undefined
  },
  async 'graceful stop'(blow) {
    await blow.node.stop()
    return down(blow, () => blow.node.files.removeStrays())
  },
  async SIGSTOP({ last, node }) {
    node.signal('SIGSTOP')
    await last()
    node.signal('SIGCONT')
    return undefined
  },
  'two-way partition': (blow) =>
    troubled(blow, (...ends) => (ends.includes(blow.node.id) ? CUT : 0)),
  async 'one-way partition'(blow) {
    const isDeaf = blow.random.chance(0.5)
    await troubled(blow, (from, to) => ((isDeaf ? to : from) === blow.node.id ? CUT : 0))
    return isDeaf ? 'inbound traffic blocked' : 'outbound traffic blocked'
  },
  async 'partial partition'(blow) {
    const { cluster, node, random } = blow
    const other = random.pick(cluster.nodes.filter((one) => one !== node))
    await troubled(blow, (...ends) => (ends.includes(node.id) && ends.includes(other.id) ? CUT : 0))
    return `from ${other.name}`
  },
  async delay(blow) {
    const delayMs = blow.random.between(20, 1500)
    await troubled(blow, (...ends) => (ends.includes(blow.node.id) ? delayMs : 0))
    return `${delayMs} ms each way`
  },
  async 'full disk'({ last, node, random }) {
    const index = random.integer(node.directories.length)
    const hasMetadata = index === 0
    if (hasMetadata) node.onFailure = () => undefined
    const makeRoom = node.files.fill(index)
    await last()
    makeRoom()
    if (!hasMetadata) return 'partition data disk'
    // The node may still be exiting.
    node.onFailure = () => node.start()
    if (node.isRunning) return 'metadata disk'
    node.start()
    return 'metadata disk: the node stopped'
  },
  async 'power loss'(blow) {
    const { node, random } = blow
    const image = random.pick(powerCutImages)
    let lostBytes = 0
    await down(blow, () => (lostBytes = node.files.cutPower(image, random)))
    return `${lostBytes} bytes ${image}`
  },
  'all disks lost': (blow) => down(blow, () => blow.node.wipe(blow.node.id)),
}
