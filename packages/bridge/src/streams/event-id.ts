import { createHash } from 'node:crypto'
import { BridgeError } from '../bridge-error.ts'

/** The next offset to read in each partition. */
export interface OffsetVector {
  /** A hash of the topic ID, which detects a recreated topic; undefined if the client gave plain offsets. */
  readonly topicTag: string | undefined
  readonly offsets: ReadonlyMap<number, number>
}

export function tagOf(topicId: string): string {
  return createHash('sha256').update(topicId).digest('hex').slice(0, 8)
}

/**
 * Encodes a topic ID hash and partition offsets as a server-sent event ID. In `1f0c9a2e~5,7,4:0`, partitions 0, 1 and 4
 * are at offsets 5, 7 and 0: a partition's number is written only if it is not the next in sequence.
 */
export function formatEventId(
  topicTag: string,
  positions: Iterable<{ readonly partition: number; readonly offset: number }>,
): string {
  let text = ''
  let expected = 0
  for (const { partition, offset } of positions) {
    text += partition === expected ? `,${offset}` : `,${partition}:${offset}`
    expected = partition + 1
  }
  return `${topicTag}~${text.slice(1)}`
}

/** Parses a stream's start position: an event ID, or partition:offset pairs like `0:5,1:7`. Throws `BridgeError`. */
export function parseEventId(text: string, field: string): OffsetVector {
  const [, topicTag, list] = /^(?:([\da-f]{8})~)?(.*)$/s.exec(text)!
  const offsets = new Map<number, number>()
  let partition = -1
  for (const entry of list!.split(',')) {
    const [, given, offset] = /^(?:(\d{1,9}):)?(\d{1,16})$/.exec(entry) ?? []
    partition = given === undefined ? partition + 1 : Number(given)
    if (!Number.isSafeInteger(Number(offset)) || offsets.has(partition)) {
      const message = `${field} must be an event ID, or one offset for each partition, such as 0:5,1:7.`
      throw new BridgeError('invalid', message, field)
    }
    offsets.set(partition, Number(offset))
  }
  return { topicTag, offsets }
}
