import type { FollowedPartition, Followers } from '@samsa/replica'

/** A fake of the replica fetchers. It records its calls, and can keep a log in use until the test releases it. */
export class HeldFollowers implements Followers {
  /**
   * The calls that this fake has received, as text. `follow t-0 of 2 in 5` means: follow partition t-0 from leader
   * 2 in leader epoch 5.
   */
  readonly calls: string[] = []
  isHolding = false
  readonly #held: (() => void)[] = []
  readonly #followed: Map<string, FollowedPartition> = new Map()

  follow(partition: FollowedPartition, leader: number): void {
    const { topic, partition: index, leaderEpoch } = partition
    this.calls.push(`follow ${topic}-${index} of ${leader} in ${leaderEpoch}`)
    this.#followed.set(`${topic}-${index}`, partition)
  }

  unfollow({ topic, partition }: FollowedPartition, done: () => void): void {
    this.calls.push(`unfollow ${topic}-${partition}`)
    if (this.isHolding) this.#held.push(done)
    else done()
  }

  noteLogStart(): void {}

  partition(name: string): FollowedPartition {
    return this.#followed.get(name)!
  }

  release(): void {
    this.isHolding = false
    for (const done of this.#held.splice(0)) done()
  }
}
