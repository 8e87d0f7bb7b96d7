import { type Logger, messageOf, partitionNameOf, type TopicPartition } from '@samsa/base'
import type { Admin } from '@samsa/client'
import type { GroupOffset } from './own-objects.ts'

/** The committed offsets of all groups, read now and then for the partition objects. No other task waits for them. */
export class GroupOffsets {
  readonly #admin: Admin
  readonly #logger: Logger
  #byPartition: ReadonlyMap<string, readonly GroupOffset[]> | undefined = undefined
  #isReading = false

  constructor(admin: Admin, logger: Logger) {
    this.#admin = admin
    this.#logger = logger
  }

  /** Undefined until the offsets have been read. */
  of(partition: TopicPartition): readonly GroupOffset[] | undefined {
    return this.#byPartition && (this.#byPartition.get(partitionNameOf(partition)) ?? [])
  }

  get isKnown(): boolean {
    return this.#byPartition !== undefined
  }

  forget(): void {
    this.#byPartition = undefined
  }

  /** Keeps the previous offsets unless all groups can be read. */
  async read(): Promise<void> {
    if (this.#isReading) return
    this.#isReading = true
    try {
      const groups = await this.#admin.listGroups()
      const ids = groups.filter(({ type }) => type !== 'share').map(({ groupId }) => groupId)
      const byPartition = new Map<string, GroupOffset[]>()
      for (const [groupId, outcome] of await this.#admin.listGroupOffsets(ids)) {
        if (!outcome.ok) throw outcome.failure
        for (const { offset, metadata, ...partition } of outcome.value) {
          const name = partitionNameOf(partition)
          if (!byPartition.has(name)) byPartition.set(name, [])
          byPartition.get(name)!.push({ groupId, offset, metadata })
        }
      }
      this.#byPartition = byPartition
    } catch (error) {
      this.#logger.log('info', 'cannot read the group offsets for remote storage', {
        error: messageOf(error),
      })
    } finally {
      this.#isReading = false
    }
  }
}
