import { Admin, ClientError } from '@samsa/client'
import type { ClientLife } from './cluster-client.ts'
import { ClusterView } from './cluster-view.ts'
import type { OperatedNode } from './operated-node.ts'

const LOOK_AGAIN_MS = 100
/** A broker whose connection to the controller has gone silent forwards nothing until that times out. */
const FORWARDED_MS_MAX = 90_000

/** Names what is missing; undefined where nothing is. */
export type Look = () => string | undefined | Promise<string | undefined>

/** A cluster as its operator sees it, in simulation or as processes. */
export abstract class OperatedCluster<Node extends OperatedNode = OperatedNode> {
  abstract readonly nodes: readonly Node[]
  /** Of somebody whom no fault reaches. */
  readonly operator: ClientLife
  readonly admin: Admin
  readonly view: ClusterView
  /** How often each fault struck, and each rare thing was seen. */
  readonly seen: Map<string, number>

  constructor(operator: ClientLife) {
    this.operator = operator
    this.admin = new Admin(operator.options)
    this.view = new ClusterView(operator.options)
    this.seen = new Map()
  }

  /** The run is over. */
  abstract fail(error: Error): void

  /** For whoever looks into a run. */
  abstract tell(what: string): void

  saw(what: string): void {
    this.seen.set(what, (this.seen.get(what) ?? 0) + 1)
  }

  /** Waits for `missing` to name nothing any more; throws what it named last when that takes longer. */
  async eventually(what: string, withinMs: number, missing: Look): Promise<void> {
    const endMs = this.operator.nowMs() + withinMs
    for (;;) {
      const left = await missing()
      if (left === undefined) return
      if (this.operator.nowMs() >= endMs) {
        throw new Error(`${what}: not in ${withinMs} ms; ${left}`)
      }
      await this.operator.pass(LOOK_AGAIN_MS)
    }
  }

  /** All nodes serve, and say of all partitions that they have a leader and all replicas in sync. */
  async whole(when: string, withinMs: number): Promise<void> {
    await this.eventually(`the cluster is whole ${when}`, withinMs, () => this.whatIsMissing())
  }

  /** What keeps it from being whole. The replicas in `adding`, as `topic-0:1`, may be behind. */
  async whatIsMissing(adding?: ReadonlySet<string>): Promise<string | undefined> {
    for (const node of this.nodes) {
      const missing = node.isServing ? undefined : `${node.name} does not serve`
      const found = missing ?? (await this.view.whatIsMissing(node, adding))
      if (found !== undefined) return found
    }
    return undefined
  }

  /** The node that leads the metadata quorum; undefined where nobody says so. */
  async activeController(): Promise<Node | undefined> {
    let leaderId = -1
    await this.eventually('the quorum is described', FORWARDED_MS_MAX, async () => {
      try {
        ;({ leaderId } = await this.admin.describeQuorum())
        return undefined
      } catch (error) {
        if (!(error instanceof ClientError) || error.code !== 'CLIENT_TIMED_OUT') throw error
        this.saw('DescribeQuorum times out in a whole cluster')
        return error.message
      }
    })
    return this.nodeOf(leaderId)
  }

  nodeOf(id: number | undefined): Node | undefined {
    return this.nodes.find((node) => node.id === id)
  }

  /** Ends the operator's connections. */
  close(): void {
    this.view.close()
    this.admin.close()
  }
}
