import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8'
import type { MemoryBudget } from '@samsa/base'
import { loadMemoryTrim } from './accelerators.ts'

const MIB = 2 ** 20
const TICK_MS = 500
/** A process that uses more than this part of a core needs its memory, and is not slowed down to save some. */
const BUSY_CORES = 0.5
/** A process that uses less than this is checked only after a garbage collection, and to release memory. */
const IDLE_CORES = 0.02
const QUIET_YOUNG_BYTES = 32 * MIB
const YOUNG_SHARE_MAX = 1 / 16
/** Memory is short above this part of the node's limit, or once this much is waiting for slow clients. */
const SHORT_SHARE = 0.5
const SHORT_RESPONSE_BYTES = 32 * MIB
/** V8 otherwise lets the heap grow to four times its live size before it collects garbage. */
const SHORT_HEAP_GROWTH_PERCENT = 30
const RELEASE_INTERVAL_MS = 15_000
/** A node that has grown by less than this is not worth loading the native library for. */
const TRIM_GROWTH_BYTES = 48 * MIB
/** Less memory in buffers than this is not worth a garbage collection. */
const BUFFER_BYTES_MIN = 32 * MIB
/** Collections may take about 1% of a core, at this many bytes of heap per millisecond. */
const COLLECTED_BYTES_PER_MS = 4096
/** V8 starts an incremental collection once buffers have grown by 64 MiB. */
const COLLECTION_TRIGGER_BYTES = 65 * MIB

/**
 * Keeps the resident memory of a node's own process close to what the node uses. Left alone, it only rises:
 *
 * - V8 doubles the young generation, up to 128 MB, whenever enough objects have survived, even if that took an hour.
 * - Buffers that were held for a while are freed only by a full collection, which a quiet node rarely gets.
 * - glibc keeps freed memory unless it is at the end of its heap.
 */
export class ProcessMemory {
  readonly #budget: MemoryBudget
  /** New load soon causes a collection, which ends the long wait of an idle process. */
  readonly #collections = new PerformanceObserver(() => this.#tick())
  #timer = setTimeout(() => this.#tick(), TICK_MS).unref()
  #cpu = process.cpuUsage()
  #tickedMs = performance.now()
  #mayGrow = true
  #isShort = false
  #quietMs = 0
  #sinceCollectionMs = 0
  readonly #startBytes = readResidentBytes()
  #trim: (() => void) | undefined

  constructor(budget: MemoryBudget) {
    this.#budget = budget
  }

  close(): void {
    this.#stopWaiting()
  }

  #stopWaiting(): void {
    clearTimeout(this.#timer)
    this.#collections.disconnect()
  }

  #tick(): void {
    const { user, system } = process.cpuUsage(this.#cpu)
    const elapsedMs = performance.now() - this.#tickedMs
    const cores = (user + system) / 1000 / Math.max(elapsedMs, TICK_MS)
    this.#cpu = process.cpuUsage()
    this.#tickedMs += elapsedMs
    this.#adjust(cores > BUSY_CORES, elapsedMs)
    this.#stopWaiting()
    const isIdle = cores < IDLE_CORES
    if (isIdle) this.#collections.observe({ type: 'gc' })
    this.#timer = setTimeout(
      () => this.#tick(),
      isIdle ? RELEASE_INTERVAL_MS - this.#quietMs : TICK_MS,
    ).unref()
  }

  #adjust(isBusy: boolean, elapsedMs: number): void {
    const { accounts, bytesMax } = this.#budget
    const residentBytes = readResidentBytes()
    const isShort =
      accounts.responses.usedBytes > SHORT_RESPONSE_BYTES || residentBytes > bytesMax * SHORT_SHARE
    if (isShort !== this.#isShort)
      setFlagsFromString(`--heap-growing-percent=${isShort ? SHORT_HEAP_GROWTH_PERCENT : 0}`)
    this.#isShort = isShort
    if (isShort) this.#trimMemory()
    this.#limitYoungGeneration(
      Math.min(bytesMax * YOUNG_SHARE_MAX, isBusy && !isShort ? Infinity : QUIET_YOUNG_BYTES),
    )
    const { external_memory: bufferBytes, used_heap_size: heapBytes } = getHeapStatistics()
    this.#sinceCollectionMs += elapsedMs
    if (!isBusy) this.#quietMs += elapsedMs
    if (this.#quietMs < RELEASE_INTERVAL_MS) return
    this.#quietMs = 0
    if (residentBytes > this.#startBytes + TRIM_GROWTH_BYTES) this.#trimMemory()
    if (
      bufferBytes < BUFFER_BYTES_MIN ||
      this.#sinceCollectionMs * COLLECTED_BYTES_PER_MS < heapBytes
    )
      return
    this.#sinceCollectionMs = 0
    startCollection()
  }

  #trimMemory(): void {
    this.#trim ??= loadMemoryTrim() ?? (() => {})
    this.#trim()
  }

  /** V8 fixes the young generation's size limit before any script runs, but reads its growth factor each time. */
  #limitYoungGeneration(bytesMax: number): void {
    const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space')
    const mayGrow = 2 * (young?.space_size ?? 0) <= bytesMax
    if (mayGrow !== this.#mayGrow)
      setFlagsFromString(`--semi-space-growth-factor=${mayGrow ? 2 : 1}`)
    this.#mayGrow = mayGrow
  }
}

/** Returns 0 if no file descriptor is free to read it with. */
function readResidentBytes(): number {
  try {
    return process.memoryUsage.rss()
  } catch {
    return 0
  }
}

/** `gc()` would stop the event loop for the whole collection. This buffer is never written, so it takes no memory. */
function startCollection(): void {
  try {
    Buffer.allocUnsafeSlow(COLLECTION_TRIGGER_BYTES)
  } catch {
    // The address space is limited, and V8 has collected garbage in its attempt to allocate.
  }
}
