import type { RaftListener } from '@samsa/raft'

/** Calls its subscribers when the quorum leader changes or becomes unknown. */
export class LeaderWatch implements RaftListener {
  readonly #callbacks = new Set<() => void>()

  /** Subscribes to changes of the KRaft leader. Returns a function that unsubscribes. */
  onChange(callback: () => void): () => void {
    this.#callbacks.add(callback)
    return () => {
      this.#callbacks.delete(callback)
    }
  }

  handleCommit(): void {}

  handleLoadSnapshot(): void {}

  handleLeaderChange(): void {
    for (const callback of this.#callbacks) callback()
  }
}
