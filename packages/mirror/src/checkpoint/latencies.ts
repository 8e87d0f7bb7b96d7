import type { PluginMetrics } from '@samsa/connect/api'
import type { Flow } from '../flow/flow.ts'
import type { GroupPartition } from '../offsets/map-format.ts'

const NAME = 'kafka_connect_mirror_mirrorcheckpointconnector_checkpoint_latency_ms'
const HELP = 'time from reading a group offset on the source until its checkpoint is acknowledged.'

interface Latency {
  readonly labels: readonly string[]
  last: number
  min: number
  max: number
  sum: number
  count: number
}

/** The checkpoint latencies of a task since it started. */
export class Latencies {
  readonly #flow: Flow
  readonly #rows = new Map<string, Latency>()

  constructor(flow: Flow) {
    this.#flow = flow
  }

  record({ group, topic, partition }: GroupPartition, latencyMs: number): void {
    const { source, target } = this.#flow
    const labels = [source.alias, target.alias, group, topic, String(partition)]
    const key = JSON.stringify(labels)
    const row = this.#rows.get(key) ?? { labels, last: 0, min: Infinity, max: 0, sum: 0, count: 0 }
    this.#rows.set(key, row)
    row.last = latencyMs
    row.min = Math.min(row.min, latencyMs)
    row.max = Math.max(row.max, latencyMs)
    row.sum += latencyMs
    row.count++
  }

  collect(): PluginMetrics {
    const kinds = { '': 'latest', _avg: 'average', _max: 'longest', _min: 'shortest' }
    return {
      labels: ['source', 'target', 'group', 'topic', 'partition'],
      families: Object.entries(kinds).map(([suffix, word]) => ({
        name: `${NAME}${suffix}`,
        type: 'gauge',
        help: `The ${word} ${HELP}`,
      })),
      rows: [...this.#rows.values()].map(({ labels, last, min, max, sum, count }) => ({
        labels,
        values: [last, sum / count, max, min],
      })),
    }
  }
}
