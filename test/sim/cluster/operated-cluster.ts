import { Admin, ClientError } from '@samsa/client'
import type { ClientIncarnation } from './cluster-client.ts'
import { ClusterView } from './cluster-view.ts'
import type { OperatedNode } from './operated-node.ts'

const POLL_MS = 100
/**
 * How long the test waits for a request that a broker forwards to the controller. It is long because a broker whose
 * controller connection goes silent forwards nothing until that connection times out.
 */
const FORWARDED_MS_MAX = 90_000

/** Checks a condition. Returns why it is not met, or undefined if it is. */
export type ConditionCheck = () => string | undefined | Promise<string | undefined>

/** An administrator's view of a cluster, whether simulated or made of real processes. */
export abstract class OperatedCluster<Node extends OperatedNode = OperatedNode> {
  abstract readonly nodes: readonly Node[]
  /** The simulated administrator's client, which no injected fault affects. */
  readonly operator: ClientIncarnation
  readonly admin: Admin
  readonly view: ClusterView
  /** How often each fault was injected and each rare event occurred. */
  readonly seen: Map<string, number>

  constructor(operator: ClientIncarnation) {
    this.operator = operator
    this.admin = new Admin(operator.options)
    this.view = new ClusterView(operator.options)
    this.seen = new Map()
  }

  /** Fails the test run with this error. */
  abstract fail(error: Error): void

  /** Writes a line to the run's debugging trace. */
  abstract trace(what: string): void

  countEvent(what: string): void {
    this.seen.set(what, (this.seen.get(what) ?? 0) + 1)
  }

  /** Polls a condition until it is met. After `withinMs`, throws with the last reason why it was not. */
  async eventually(what: string, withinMs: number, missing: ConditionCheck): Promise<void> {
    const endMs = this.operator.nowMs() + withinMs
    for (;;) {
      const left = await missing()
      if (left === undefined) return
      if (this.operator.nowMs() >= endMs) {
        throw new Error(`timed out after ${withinMs} ms waiting until ${what}: ${left}`)
      }
      await this.operator.sleep(POLL_MS)
    }
  }

  /** Waits until all nodes are serving and report a leader and a full ISR for every partition. */
  async awaitHealthy(when: string, withinMs: number): Promise<void> {
    await this.eventually(`the cluster is healthy ${when}`, withinMs, () => this.findProblem())
  }

  /**
   * Returns why the cluster is not healthy, or undefined. Replicas that a reassignment is adding, given as
   * `topic-0:1`, may be outside the ISR.
   */
  async findProblem(adding?: ReadonlySet<string>): Promise<string | undefined> {
    for (const node of this.nodes) {
      const missing = node.isServing ? undefined : `${node.name} is not serving`
      const found = missing ?? (await this.view.findProblem(node, adding))
      if (found !== undefined) return found
    }
    return undefined
  }

  /** Returns the node that leads the KRaft quorum; undefined if there is no leader. */
  async activeController(): Promise<Node | undefined> {
    let leaderId = -1
    await this.eventually('DescribeQuorum succeeds', FORWARDED_MS_MAX, async () => {
      try {
        ;({ leaderId } = await this.admin.describeQuorum())
        return undefined
      } catch (error) {
        if (!(error instanceof ClientError) || error.code !== 'CLIENT_TIMED_OUT') throw error
        this.countEvent('DescribeQuorum times out in a healthy cluster')
        return error.message
      }
    })
    return this.nodeOf(leaderId)
  }

  nodeOf(id: number | undefined): Node | undefined {
    return this.nodes.find((node) => node.id === id)
  }

  close(): void {
    this.view.close()
    this.admin.close()
  }
}
