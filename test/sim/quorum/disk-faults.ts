import { DiskError } from '@samsa/base'
import { LogOfflineError, LogPostponedError } from '@samsa/log'
import { RaftLogFailedError } from '@samsa/raft'
import type { DiskOperation, InjectedFault, Prng } from '@samsa/testkit'
import type { QuorumNode } from './quorum-node.ts'

const operations: readonly DiskOperation[] = ['write', 'datasync', 'rename', 'open', 'truncate']

/** Injects one-time disk errors. The affected node is expected to stop, which does not count as a test failure. */
export class DiskFaults {
  readonly #faults: Map<QuorumNode, InjectedFault>

  constructor() {
    this.#faults = new Map()
  }

  /** Causes one of the node's next disk operations to fail. */
  inject(node: QuorumNode, random: Prng): void {
    if (this.#faults.has(node)) return
    const operation = random.pick(operations)
    const code = operation === 'write' && random.chance(0.5) ? 'DISK_FULL' : 'DISK_IO'
    const fault = { operation, code, skip: random.integer(5) } as const
    this.#faults.set(node, node.host.volume.inject(fault))
  }

  /** Whether the error is explained by an injected disk error since the node last started. */
  isCauseOf(node: QuorumNode, error: unknown): boolean {
    if ((this.#faults.get(node)?.hits ?? 0) === 0) return false
    return (
      error instanceof DiskError ||
      error instanceof LogOfflineError ||
      error instanceof LogPostponedError ||
      error instanceof RaftLogFailedError
    )
  }

  /** Stops injecting errors. An error that was already injected may still stop the node. */
  repair(node: QuorumNode): void {
    this.#faults.get(node)?.remove()
  }

  /** Forgets the disk error injected into a node. Called when the node restarts. */
  restarted(node: QuorumNode): void {
    this.repair(node)
    this.#faults.delete(node)
  }
}
