import { type Clock, inSlices, type Steps } from '@samsa/base'
import {
  type HttpResponse,
  metricsResponse,
  type ProcessStats,
  renderSections,
} from '@samsa/monitor'
import { type Growth, CounterWindow } from './counter-window.ts'
import type { RecentSum, Scrape } from './scrape.ts'
import { metricsSections } from './sections/index.ts'
import { VolumeWatch } from './volume-watch.ts'
import type { WatchedNode } from './watched-node.ts'

/**
 * Histogram rotation interval. Quantiles cover the current and the previous interval, so a scrape every minute sees
 * every request.
 */
const ROTATION_MS = 60_000

/** Renders `/metrics`, and keeps the state needed to compute rates between scrapes. */
export class MetricsPage {
  readonly #node: WatchedNode
  readonly #clock: Clock
  readonly #process: ProcessStats | undefined
  readonly #volumes: VolumeWatch
  readonly #sums: CounterWindow<RecentSum>
  readonly #connections: CounterWindow<string>
  #rotatedMs: number
  #hasLostMetadata = false
  #isCheckingLosses = false

  constructor(node: WatchedNode, clock: Clock, process: ProcessStats | undefined) {
    const nowMs = clock.monotonicMs()
    this.#node = node
    this.#clock = clock
    this.#process = process
    this.#volumes = new VolumeWatch(clock)
    this.#sums = new CounterWindow<RecentSum>(nowMs, ZERO_SUMS)
    this.#connections = new CounterWindow<string>(nowMs, {})
    this.#rotatedMs = nowMs
  }

  async render(): Promise<HttpResponse> {
    const { logs, serving } = this.#node
    void this.#checkLosses()
    if (logs !== undefined) await this.#volumes.refresh(logs)
    await inSlices(this.#clock, this.#rotateHistograms())
    const groups = serving && (await inSlices(this.#clock, serving.groups.counts()))
    const process = await this.#process?.read()
    const nowMs = this.#clock.monotonicMs()
    const networkThreads = this.#node.serving?.networkThreads?.stats()
    const scrape: Scrape = {
      node: this.#node,
      wallMs: this.#clock.wallMs(),
      hasLostMetadata: this.#hasLostMetadata,
      groups,
      process,
      networkThreads,
      volumes: this.#volumes.known,
      recent: this.#sums.sample(nowMs, {
        ...(this.#node.metadata?.controller.sums ?? ZERO_SUMS),
        fetchedRecords: this.#node.metadata?.raft.fetchedRecords ?? 0,
        loopActiveMs: process?.loopActiveMs ?? 0,
        loopIdleMs: process?.loopIdleMs ?? 0,
        networkThreadsBusyMs: networkThreads?.busyMs ?? 0,
      }),
      recentConnections: this.#newConnections(nowMs),
    }
    return metricsResponse(renderSections(Object.values(metricsSections).flat(), scrape))
  }

  /**
   * Deleting a file accepts the loss that it reports. A scrape must not wait for a disk, so a late result appears in the
   * next one.
   */
  async #checkLosses(): Promise<void> {
    const { logs, metadata, stage } = this.#node
    if (this.#isCheckingLosses || stage === 'stopping') return
    this.#isCheckingLosses = true
    try {
      const loss = await metadata?.raft.describeLoss().catch((error: Error) => error.message)
      this.#hasLostMetadata = loss !== undefined
      if (this.#node.stage === 'serving') await logs?.lostRecords.save()
    } finally {
      this.#isCheckingLosses = false
    }
  }

  #newConnections(nowMs: number): Growth<string> {
    const tallies = this.#node.servers.flatMap(({ tallies }) => tallies)
    const opened = tallies.map(({ listenerName, openedCount }) => [listenerName, openedCount])
    return this.#connections.sample(nowMs, Object.fromEntries(opened) as Record<string, number>)
  }

  /** The first rotation allocates a second window for hundreds of histograms. */
  *#rotateHistograms(): Steps<void> {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#rotatedMs < ROTATION_MS) return
    this.#rotatedMs = nowMs
    this.#node.metrics.visit((_name, _labels, instrument) => {
      if ('rotate' in instrument) instrument.rotate()
    })
    for (const api of this.#node.requests?.all() ?? []) {
      yield
      api.turn()
    }
  }
}

const ZERO_SUMS: Readonly<Record<RecentSum, number>> = {
  commitMs: 0,
  commits: 0,
  fetchedRecords: 0,
  loopActiveMs: 0,
  loopIdleMs: 0,
  networkThreadsBusyMs: 0,
  records: 0,
}
