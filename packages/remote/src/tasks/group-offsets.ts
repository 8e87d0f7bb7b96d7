import { type Logger, messageOf, partitionNameOf, type TopicPartition } from '@samsa/base'
import type { Admin } from '@samsa/client'
import { type GroupOffset, OBJECT_BYTES_MAX } from './own-objects.ts'

const GROUP_OFFSETS_BYTES_MAX = OBJECT_BYTES_MAX / 2

/** Leaves out the largest entries, because a partition object above its size limit would stop the partition's copying. */
export function limitGroupOffsets(offsets: readonly GroupOffset[]): readonly GroupOffset[] {
  const sizes = new Map(offsets.map((one) => [one, Buffer.byteLength(JSON.stringify(one)) + 1]))
  let totalBytes = sizes.values().reduce((sum, sizeBytes) => sum + sizeBytes, 0)
  if (totalBytes <= GROUP_OFFSETS_BYTES_MAX) return offsets
  for (const [largest, sizeBytes] of [...sizes].sort((one, other) => other[1] - one[1])) {
    if (totalBytes <= GROUP_OFFSETS_BYTES_MAX) break
    totalBytes -= sizeBytes
    sizes.delete(largest)
  }
  return [...sizes.keys()]
}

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
      this.#byPartition = new Map(
        byPartition.entries().map(([name, offsets]) => [name, this.#limit(name, offsets)]),
      )
    } catch (error) {
      this.#logger.log('info', 'cannot read the group offsets for remote storage', {
        error: messageOf(error),
      })
    } finally {
      this.#isReading = false
    }
  }

  #limit(partition: string, offsets: readonly GroupOffset[]): readonly GroupOffset[] {
    const kept = limitGroupOffsets(offsets)
    const groups = offsets.length - kept.length
    if (groups > 0) {
      const message = 'too many group offsets for remote storage; a restore will lack the largest'
      this.#logger.log('warn', message, { partition, groups })
    }
    return kept
  }
}
