import {
  BatchWalker,
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
} from '@samsa/protocol'
import { connectTo } from '../starts/served-topic.ts'

/** A Fetch version that both brokers support and that identifies topics by name. */
const FETCH_VERSION = 12
/** Default fetch sizes of the Java consumer. */
const PARTITION_BYTES_MAX = 1_048_576
const RESPONSE_BYTES_MAX = 52_428_800

/** Reads a topic from beginning to end like a single consumer. Returns the number of record bytes read. */
export async function readAll(
  port: number,
  name: string,
  ends: readonly number[],
): Promise<number> {
  const connection = await connectTo(port)
  const offsets = ends.map(() => 0)
  let bytes = 0
  try {
    while (offsets.some((offset, index) => offset < ends[index]!)) {
      const partitions = offsets.flatMap((fetchOffset, partition) =>
        fetchOffset < ends[partition]!
          ? [
              fetchRequestTopicPartition({
                partition,
                fetchOffset,
                partitionMaxBytes: PARTITION_BYTES_MAX,
              }),
            ]
          : [],
      )
      const topics = [fetchRequestTopic({ topic: name, partitions })]
      const request = fetchRequest({ maxBytes: RESPONSE_BYTES_MAX, minBytes: 1, topics })
      const { responses } = await connection.send(fetchApi, FETCH_VERSION, request)
      for (const { partitionIndex, errorCode, records } of responses[0]!.partitions) {
        if (errorCode !== 0) throw new Error(`Fetch failed with error code ${errorCode}`)
        for (const piece of records?.pieces ?? []) {
          const walker = new BatchWalker(piece)
          while (walker.next()) offsets[partitionIndex] = walker.batch.nextOffset
          bytes += piece.length
        }
      }
    }
  } finally {
    connection.close()
  }
  return bytes
}
