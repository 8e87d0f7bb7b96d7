import { type ClientObserver, Traffic } from '@samsa/client'
import type { ClientOptionsByKind } from '@samsa/client/properties'
import type { PluginMetrics } from '../api/index.ts'
import type { TaskId } from '../host/plugin-host.ts'

const COMMITS_AVERAGED = 10
const kinds = ['producer', 'consumer', 'admin'] as const

/** The traffic and connection counts of a task's producers, consumers or admin clients. */
class ClientTotals implements ClientObserver {
  readonly traffic: Traffic = new Traffic()
  connections = 0
  readonly onConnection = (change: 1 | -1): void => void (this.connections += change)
}

/** A task's metrics, named as Strimzi's rules for the JMX exporter name those of Apache's worker. */
const families: PluginMetrics['families'] = [
  {
    name: 'kafka_connect_source_task_source_record_active_count',
    type: 'gauge',
    help: 'Records that a source task has sent and Kafka has not yet acknowledged.',
  },
  {
    name: 'kafka_connect_connector_task_offset_commit_avg_time_ms',
    type: 'gauge',
    help: `The average duration of the task's last ${COMMITS_AVERAGED} offset commits.`,
  },
  ...kinds.flatMap((kind): PluginMetrics['families'] => {
    const prefix = kind === 'admin' ? 'kafka_admin_client' : `kafka_${kind}`
    const clients = `the task's ${kind} clients`
    return [
      { name: `${prefix}_connection_count`, type: 'gauge', help: `Connections of ${clients}.` },
      { name: `${prefix}_outgoing_byte_total`, type: 'counter', help: `Bytes sent by ${clients}.` },
      {
        name: `${prefix}_incoming_byte_total`,
        type: 'counter',
        help: `Bytes received by ${clients}.`,
      },
    ]
  }),
]

/** Quotes a name with special characters as Kafka does in JMX, because Strimzi's MirrorMaker dashboard expects it. */
function quoteForJmx(name: string): string {
  return /^[\w%. \t-]*$/.test(name) ? name : `"${name.replaceAll(/["*?\\]/g, '\\$&')}"`
}

/** The metrics of a task's Kafka clients and offset commits. */
export class TaskMetrics {
  /** The records that a source task has sent and Kafka has not yet acknowledged. Undefined for a sink task. */
  inFlightRecords: number | undefined
  readonly #totals = {
    producer: new ClientTotals(),
    consumer: new ClientTotals(),
    admin: new ClientTotals(),
  }
  readonly #commitsMs: number[] = []

  /** Returns client options with which the clients' traffic and connections count toward this task's metrics. */
  observe({ admin, producer, consumer }: ClientOptionsByKind): ClientOptionsByKind {
    return {
      admin: { ...admin, observer: this.#totals.admin },
      producer: { ...producer, observer: this.#totals.producer },
      consumer: { ...consumer, observer: this.#totals.consumer },
    }
  }

  recordCommit(durationMs: number): void {
    if (this.#commitsMs.push(durationMs) > COMMITS_AVERAGED) this.#commitsMs.shift()
  }

  collect({ connector, task }: TaskId): PluginMetrics {
    const commits = this.#commitsMs
    const values = [
      this.inFlightRecords,
      commits.length === 0 ? undefined : commits.reduce((sum, ms) => sum + ms) / commits.length,
      ...kinds.flatMap((kind) => {
        const { connections, traffic } = this.#totals[kind]
        return [connections, traffic.sentBytes, traffic.receivedBytes]
      }),
    ]
    const labels = [quoteForJmx(connector), String(task)]
    return { labels: ['connector', 'task'], families, rows: [{ labels, values }] }
  }
}
