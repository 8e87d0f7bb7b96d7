import type { Clock } from '@samsa/base'
import type { ResponseSink } from '@samsa/service/http'
import { type Chunk, findFirst } from './chunk-cache.ts'
import { formatEventId, tagOf } from './event-id.ts'
import type { FeedFetcher, TopicFeed, TopicListener } from './feed-fetcher.ts'
import type { FeedReader, PartitionFeed } from './partition-feed.ts'
import {
  STREAM_PARTITIONS_MAX,
  type StreamRequest,
  type StreamStart,
  tooManyPartitions,
} from './start-positions.ts'
import type { WriteBudget, Writer } from './write-budget.ts'

/** A stream batches events into one socket write until they reach this length. Only one write is in flight. */
const WRITE_LENGTH_MAX = 32 * 1024
/**
 * For how many partitions at a time an HTTP stream that is behind the log end may fetch records in advance. A partition
 * counts from the start of its Fetch until the stream begins to send those records.
 */
const LOADS_MAX = 4

export interface StreamParts {
  readonly request: StreamRequest
  readonly sink: ResponseSink
  readonly fetcher: FeedFetcher
  readonly budget: WriteBudget
  readonly clock: Clock
  /** Converts an error to the fields of the `end` event, which is the last event that a stream's client receives. */
  describeError(error: unknown): object
}

interface Position extends FeedReader {
  readonly feed: PartitionFeed
  readonly partition: number
  offset: number
  /** The offset at which a stream with `follow=false` stops reading the partition; otherwise Infinity. */
  stopOffset: number
}

/**
 * Streams a topic's records in one HTTP response. While the client is not reading, no further records are queued for
 * it. The stream keeps its offsets, and later takes the records from the bridge's record cache or fetches them again.
 */
export class RecordStream implements TopicListener, Writer {
  readonly #parts: StreamParts
  readonly #topic: TopicFeed
  readonly #topicTag: string
  /** The stream's position in each partition, sorted by partition number. */
  readonly #positions: Position[] = []
  /** The partitions that may have records to send to the client, in the order in which they are served. */
  readonly #changed = new Set<Position>()
  /** The partitions for which this HTTP stream needs a Fetch, because their next records are not in memory. */
  readonly #missing = new Set<Position>()
  readonly #loading = new Set<Position>()
  readonly #loaded = new Set<Position>()
  #unwritten = ''
  #recordsLeft: number
  #isWriting = false
  #isScheduled = false
  #hasWritten = false
  #isEnded = false

  constructor(parts: StreamParts, { topic, positions, isRecreated }: StreamStart) {
    const { request, fetcher } = parts
    this.#parts = parts
    this.#recordsLeft = request.limit
    this.#topicTag = tagOf(topic.topicId)
    this.#topic = fetcher.feedOf(topic)
    this.#topic.listeners.add(this)
    for (const { partition, offset, endOffset } of positions) {
      const feed = this.#topic.partitions[partition]!
      feed.extendTo(endOffset)
      this.#addPosition(feed, offset, request.follows ? Infinity : endOffset)
    }
    // Add any partitions that were created after this HTTP stream read the topic's metadata, and that the shared
    // fetcher has already discovered.
    for (const feed of this.#topic.partitions.slice(topic.partitions.length)) this.onPartition(feed)
    if (isRecreated) {
      const message = 'The topic was deleted and created again. The stream starts at its beginning.'
      this.#addEvent('warning', { reason: 'topic_recreated', message })
    }
    positions.forEach(({ highWatermark }, at) => this.#positions[at]!.onTruncated(highWatermark))
    if (request.follows || request.protocol === 'sse') this.#addEvent('start', {})
    this.#schedule()
  }

  onPartition(feed: PartitionFeed): void {
    const { follows, partitions } = this.#parts.request
    if (!follows || partitions !== undefined || this.#isEnded) return
    if (this.#positions.length >= STREAM_PARTITIONS_MAX) return this.onFailure(tooManyPartitions())
    this.#addPosition(feed, 0, Infinity)
  }

  onFailure(error: unknown): void {
    this.#end({ reason: 'error', ...this.#parts.describeError(error) })
  }

  /** Sends a heartbeat event to the client if the stream has written nothing since the previous call. */
  keepAlive(): void {
    if (!this.#hasWritten && !this.#isWriting && !this.#isEnded) {
      this.#addEvent('heartbeat', {})
      this.#flush()
    }
    this.#hasWritten = false
  }

  resume(): void {
    if (this.#isWriting || this.#isEnded || !this.#parts.budget.hasRoomFor(this)) return
    for (const position of this.#changed) {
      if (this.#isFull()) break
      this.#advance(position)
    }
    if (this.#recordsLeft === 0) return this.#end({ reason: 'limit' })
    const isComplete =
      !this.#parts.request.follows &&
      this.#positions.every(({ offset, stopOffset }) => offset >= stopOffset)
    if (isComplete) return this.#end({ reason: 'complete' })
    this.#requestLoads()
    this.#flush()
  }

  disconnect(): void {
    this.#parts.sink.destroy()
  }

  /** Stops reading the partitions and frees the stream's share of the send buffer. Call it when the socket closes. */
  close(): void {
    this.#leaveFeeds()
    this.#parts.budget.release(this)
  }

  #addPosition(feed: PartitionFeed, offset: number, stopOffset: number): void {
    const position: Position = {
      feed,
      partition: feed.partition,
      offset,
      stopOffset,
      follows: this.#parts.request.follows,
      onChange: () => {
        this.#changed.add(position)
        this.#schedule()
      },
      onTruncated: (endOffset) => {
        if (!position.follows) position.stopOffset = Math.min(position.stopOffset, endOffset)
        if (position.offset > endOffset)
          this.#skip(
            position,
            endOffset,
            'out_of_range',
            'The partition was truncated, or the offset is past its end.',
          )
        this.#schedule()
      },
    }
    this.#positions.push(position)
    feed.join(position)
    this.#changed.add(position)
  }

  #schedule(): void {
    if (this.#isScheduled || this.#isWriting) return
    this.#isScheduled = true
    this.#parts.clock.endOfTurn(() => {
      this.#isScheduled = false
      this.resume()
    })
  }

  #isFull(): boolean {
    return this.#recordsLeft === 0 || this.#unwritten.length >= WRITE_LENGTH_MAX
  }

  /**
   * Adds records from one cached range of a partition to the next write to the HTTP client. The partition stays first
   * in line until the whole range is sent, and then moves behind the other partitions.
   */
  #advance(position: Position): void {
    const { feed, offset, stopOffset } = position
    this.#loaded.delete(position)
    this.#missing.delete(position)
    const hasMore = offset < Math.min(stopOffset, feed.endOffset)
    const chunk = hasMore ? feed.chunkAt(offset) : undefined
    if (chunk !== undefined && !this.#takeFrom(chunk, position)) return
    this.#changed.delete(position)
    if (!hasMore) return
    if (chunk === undefined) {
      if (offset >= feed.startOffset) return void this.#missing.add(position)
      this.#skip(position, feed.startOffset, 'out_of_range', 'The records were deleted.')
    }
    this.#changed.add(position)
  }

  /** Appends a cached chunk's records to the stream's next write. Returns false if the write filled up first. */
  #takeFrom({ entries, nextOffset }: Chunk, position: Position): boolean {
    const isSse = this.#parts.request.protocol === 'sse'
    for (
      let at = findFirst(entries, (it) => it.nextOffset > position.offset);
      at < entries.length;
      at++
    ) {
      const entry = entries[at]!
      if (entry.offset >= position.stopOffset) break
      if (this.#isFull()) return false
      if (entry.isRecord) {
        position.offset = entry.nextOffset
        this.#recordsLeft--
        // Compact JSON has no line breaks, so a record's content cannot end its server-sent event or inject another.
        this.#unwritten += isSse
          ? `id: ${this.#eventId()}\ndata: ${entry.text}\n\n`
          : `${entry.text}\n`
      } else {
        position.offset = Math.max(position.offset, entry.offset)
        this.#skip(position, entry.nextOffset, 'undecodable', entry.text)
      }
    }
    position.offset = Math.max(position.offset, Math.min(nextOffset, position.stopOffset))
    return true
  }

  #skip(position: Position, nextOffset: number, reason: string, message: string): void {
    const { partition, offset } = position
    position.offset = nextOffset
    this.#addEvent('warning', { reason, partition, offset, next_offset: nextOffset, message })
  }

  #requestLoads(): void {
    for (const position of this.#missing) {
      if (this.#loading.size + this.#loaded.size >= LOADS_MAX) return
      this.#missing.delete(position)
      if (this.#loading.has(position)) continue
      this.#loading.add(position)
      void this.#parts.fetcher.load(position.feed, position.offset).then(() => {
        this.#loading.delete(position)
        this.#loaded.add(position)
        this.#changed.add(position)
        // Send the fetched records at once, because later Fetch responses could evict them from the cache.
        this.resume()
      })
    }
  }

  #eventId(): string {
    return formatEventId(this.#topicTag, this.#positions)
  }

  #addEvent(event: string, fields: object): void {
    const id = this.#eventId()
    const json = JSON.stringify({ event, ...fields, id })
    const isSse = this.#parts.request.protocol === 'sse'
    this.#unwritten += isSse ? `event: ${event}\nid: ${id}\ndata: ${json}\n\n` : `${json}\n`
  }

  #flush(): void {
    const { budget, sink } = this.#parts
    const text = this.#unwritten
    if (text === '' || this.#isWriting) return
    this.#unwritten = ''
    this.#isWriting = this.#hasWritten = true
    budget.take(this, Buffer.byteLength(text))
    sink.write(text, () => {
      this.#isWriting = false
      budget.release(this)
      if (this.#changed.size > 0 || this.#unwritten !== '') this.#schedule()
    })
  }

  #end(fields: object): void {
    if (this.#isEnded) return
    this.#addEvent('end', fields)
    this.#leaveFeeds()
    this.#flush()
    // If a socket write is still in flight, the stream's `end` event was not flushed, so queue it behind that write.
    if (this.#unwritten !== '') this.#parts.sink.write(this.#unwritten, () => {})
    this.#parts.sink.end()
  }

  #leaveFeeds(): void {
    if (this.#isEnded) return
    this.#isEnded = true
    for (const position of this.#positions) position.feed.leave(position)
    this.#parts.fetcher.leave(this.#topic, this)
  }
}
