/**
 * Predicts where Apache Kafka's background tasks come to rest after an operation on a tiered partition. Brokers do not
 * say when they have finished copying and deleting, so a test needs this to know what to wait for.
 */
export type Configs = Readonly<Record<string, string>>

interface Segment {
  readonly baseOffset: number
  nextOffset: number
  sizeBytes: number
  maxTimestamp: number
  offsetOfMaxTimestamp: number
}

/** The results of ListOffsets that depend on background tasks. */
export interface TierOffsets {
  readonly logStart: number
  readonly localStart: number
  /** The first offset that is neither copied nor deleted; −1 if there is none, or the topic is not tiered. */
  readonly pendingUpload: number
  readonly logEnd: number
}

export const SEGMENT_BYTES = 500
const WEEK_MS = 604_800_000

const sizeOf = (segments: readonly Segment[]): number =>
  segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)

function emptySegmentAt(offset: number): Segment {
  return {
    baseOffset: offset,
    nextOffset: offset,
    sizeBytes: 0,
    maxTimestamp: -1,
    offsetOfMaxTimestamp: -1,
  }
}

export class TieredModel {
  /** Set once the partition has reached a case of docs/differences.md, after which the brokers' offsets differ. */
  difference: string | undefined
  /** The first offset of each open transaction, by transactional ID. */
  readonly openTransactions: Map<string, number> = new Map()
  #configs: Configs
  #newest = { timestamp: -1, offset: 0 }
  #logStart = 0
  #copiedEnd = 0
  #deletedCopiesEnd = 0
  #remote: Segment[] = []
  readonly #local: Segment[] = [emptySegmentAt(0)]

  constructor(configs: Configs) {
    this.#configs = configs
  }

  get configs(): Configs {
    return this.#configs
  }

  get isTiered(): boolean {
    return this.#configs['remote.storage.enable'] === 'true'
  }

  get offsets(): TierOffsets {
    const [pending, logEnd] = [Math.max(this.#copiedEnd, this.#logStart), this.#active.nextOffset]
    return {
      logStart: this.#logStart,
      localStart: Math.max(this.#logStart, this.#local[0]!.baseOffset),
      pendingUpload: this.isTiered && pending < logEnd ? pending : -1,
      logEnd,
    }
  }

  /** The base offsets of the local segments. */
  get localSegments(): number[] {
    return this.#local.map(({ baseOffset }) => baseOffset)
  }

  /** Whether the record with the largest timestamp is local. Apache Kafka finds no other. */
  get isMaxTimestampLocal(): boolean {
    return this.#newest.offset >= this.offsets.localStart
  }

  /** Apache Kafka searches only the first segment that reaches a timestamp, even if the matching records are deleted. */
  mayFindDeleted(timestamp: number): boolean {
    const first = this.#remote[0] ?? this.#local[0]!
    return first.maxTimestamp >= timestamp && first.offsetOfMaxTimestamp < this.#logStart
  }

  hasRoomFor(sizeBytes: number): boolean {
    return this.#active.sizeBytes + sizeBytes <= SEGMENT_BYTES
  }

  append(count: number, sizeBytes: number, maxTimestamp: number): void {
    if (!this.hasRoomFor(sizeBytes)) this.#roll()
    const active = this.#active
    active.nextOffset += count
    active.sizeBytes += sizeBytes
    if (maxTimestamp <= active.maxTimestamp) return
    active.maxTimestamp = maxTimestamp
    active.offsetOfMaxTimestamp = active.nextOffset - 1
    if (maxTimestamp > this.#newest.timestamp)
      this.#newest = { timestamp: maxTimestamp, offset: active.offsetOfMaxTimestamp }
  }

  deleteRecordsBefore(offset: number): void {
    this.#logStart = Math.max(this.#logStart, offset)
  }

  configure(configs: Configs): void {
    const wasTiered = this.isTiered
    this.#configs = configs
    if (this.isTiered && !wasTiered && this.#deletedCopiesEnd > this.#logStart)
      this.difference ??= 'tiering is enabled again for local segments whose copies were deleted'
    if (this.isTiered || !wasTiered) return
    this.#deletedCopiesEnd = Math.max(this.#deletedCopiesEnd, this.#copiedEnd)
    this.#logStart = this.offsets.localStart
    this.#remote = []
    this.#copiedEnd = 0
  }

  /** Runs the background tasks until they have nothing left to do. */
  settle(): void {
    while (this.#copy() || this.#expireRemote() || this.#deleteLocal());
    const first = this.#local[0]!
    const isFirst = first.baseOffset <= this.#logStart
    if (this.#isDeleted && this.#isBeyond('retention', first, this.#local.slice(1), isFirst))
      this.difference ??= 'total retention has passed a segment that cannot be copied yet'
  }

  get #active(): Segment {
    return this.#local.at(-1)!
  }

  get #isCopying(): boolean {
    return this.isTiered && this.#configs['remote.log.copy.disable'] !== 'true'
  }

  get #isDeleted(): boolean {
    return this.#configs['cleanup.policy'] !== ''
  }

  #limit(name: string): number {
    const text = this.#configs[name]
    if (name.startsWith('retention.')) return Number(text ?? (name.endsWith('ms') ? WEEK_MS : -1))
    const unit = name.split('.').at(-1)!
    if (name.startsWith('local.'))
      return Number(text ?? -2) === -2 ? this.#limit(`retention.${unit}`) : Number(text)
    const lag = Number(text ?? (unit === 'ms' ? 0 : -1))
    return lag === -1 ? this.#limit(`local.retention.${unit}`) : lag
  }

  #isBeyond(limit: string, segment: Segment, later: readonly Segment[], byTime = true): boolean {
    const [ms, bytes] = [this.#limit(`${limit}.ms`), this.#limit(`${limit}.bytes`)]
    if (segment.sizeBytes === 0) return false
    if (bytes >= 0 && sizeOf(later) >= bytes) return true
    return byTime && ms >= 0 && Date.now() - segment.maxTimestamp >= ms
  }

  #roll(): void {
    this.#local.push(emptySegmentAt(this.#active.nextOffset))
  }

  #copy(): boolean {
    const from = Math.max(this.#copiedEnd, this.#logStart)
    const [next, ...later] = this.#local.filter(
      (segment) => segment.nextOffset > from || segment === this.#active,
    )
    if (!this.#isCopying || next === undefined || later.length === 0) return false
    const stable = Math.max(this.#logStart, Math.min(...this.openTransactions.values()))
    if (next.nextOffset > stable || !this.#isBeyond('remote.copy.lag', next, later)) return false
    this.#remote.push(next)
    this.#copiedEnd = next.nextOffset
    if (this.#exceedsRetentionBytes(next.sizeBytes))
      this.difference ??= 'retention.bytes may count a segment twice while it is copied'
    return true
  }

  get #uncopied(): Segment[] {
    return this.#local.filter(({ baseOffset }) => baseOffset >= this.#copiedEnd)
  }

  #exceedsRetentionBytes(extraBytes: number): boolean {
    const limit = this.#limit('retention.bytes')
    return limit >= 0 && sizeOf([...this.#remote, ...this.#uncopied]) + extraBytes > limit
  }

  #expireRemote(): boolean {
    const [first, ...rest] = this.#remote
    if (first === undefined) return false
    if (first.nextOffset > this.#logStart) {
      if (!this.#isBeyond('retention', first, [...rest, ...this.#uncopied])) return false
      if (!this.#isDeleted) this.difference ??= 'retention without the delete policy'
    } else if (this.#exceedsRetentionBytes(0)) {
      this.difference ??= 'retention.bytes counts segments below the log start offset'
    }
    this.deleteRecordsBefore(first.nextOffset)
    this.#remote = rest
    return true
  }

  #deleteLocal(): boolean {
    const [first, ...later] = this.#local as [Segment, ...Segment[]]
    if (later.length === 0 || first.nextOffset > this.#logStart) {
      if (!this.#isCopying && !this.#isDeleted) return false
      const limit = this.#isCopying ? 'local.retention' : 'retention'
      if (!this.#isBeyond(limit, first, later)) return false
      if (later.length === 0) {
        this.#roll()
        return true
      }
      if (this.#isCopying && first.nextOffset > this.#copiedEnd) return false
      if (!this.#isCopying && first.baseOffset > this.#logStart)
        this.difference ??= 'a local segment expires before an earlier remote one'
      if (!this.#isCopying) this.deleteRecordsBefore(first.nextOffset)
    }
    this.#local.shift()
    return true
  }
}
