import { join } from 'node:path'
import { apacheRelease } from '../compare/apache-release.ts'
import type { ComparedBroker } from '../compare/compared-brokers.ts'
import { runTool } from '../compare/run-tool.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import { cpuSecondsOf } from '../saturate/process-stats.ts'
import { writePayloadFile } from './payload.ts'

/** Measurements by name. More is better if the name ends in `/s`, and less is better otherwise. */
export type Figures = Readonly<Record<string, number>>

export interface ProducerLoad {
  readonly bytes: number
  /** Producer properties as `KEY=VALUE`. */
  readonly properties: readonly string[]
  /** Records per second; unlimited by default. */
  readonly rate?: number
}

const PRODUCER_SUMMARY =
  /(\d+) records sent, ([\d.]+) records\/sec \(([\d.]+) MB\/sec\).* (\d+) ms 50th, .* (\d+) ms 99th, (\d+) ms 99\.9th/
/** The columns data.consumed.in.nMsg and fetch.MB.sec. The latter excludes the time to join the group. */
const CONSUMER_SUMMARY = /^(?:[^,\n]+, ){4}(\d+), (?:[^,\n]+, ){3}([\d.]+), /m
const LATENCY_SUMMARY = /Avg latency: ([\d.]+) ms.* 99th = (\d+)/s

/** Runs Apache Kafka's performance tools against one broker, and parses their output. */
export class JavaTools {
  readonly broker: ComparedBroker
  readonly address: { readonly host: string; readonly port: number }
  readonly #directory: string
  #topicCount = 0

  /** `directory` receives the producer's payload files. */
  constructor(broker: ComparedBroker, directory: string) {
    const [host, port] = broker.bootstrap.split(':')
    this.broker = broker
    this.address = { host: host!, port: Number(port) }
    this.#directory = directory
  }

  async withTopic<Result>(
    partitions: number,
    use: (topic: string) => Promise<Result>,
  ): Promise<Result> {
    const topic = `tools-${++this.#topicCount}`
    const topics = await BenchTopics.open(this.address)
    try {
      await topics.create(topic, partitions)
      const result = await use(topic)
      await topics.drop(topic)
      return result
    } finally {
      topics.close()
    }
  }

  async produce(topic: string, load: ProducerLoad, records: number): Promise<Figures> {
    const { output, cpuSeconds } = await this.#runProducer(topic, load, records, 5000)
    const [sent, rate, mebibytes, p50, p99, p999] = parseNumbers(output, PRODUCER_SUMMARY)
    if (sent !== records) throw new Error(`only ${sent} of ${records} records were acknowledged`)
    return {
      'produce records/s': rate!,
      'produce MiB/s': mebibytes!,
      'produce p50 ms': p50!,
      'produce p99 ms': p99!,
      'produce p99.9 ms': p999!,
      'server CPU s/GB produced': cpuSeconds / ((records * load.bytes) / 1e9),
    }
  }

  /** Returns the records per second of a short run's fastest 200 ms, which is close to the rate of a warm producer. */
  async estimateRate(topic: string, load: ProducerLoad, records: number): Promise<number> {
    const { output } = await this.#runProducer(topic, load, records, 200)
    return Math.max(...(output.match(/[\d.]+(?= records\/sec)/g) ?? []).map(Number))
  }

  async consume(topic: string, bytes: number, records: number): Promise<Figures> {
    const args = ['--timeout', '30000', '--hide-header']
    const { output, cpuSeconds } = await this.#run('kafka-consumer-perf-test', topic, records, args)
    const [consumed, mebibytes] = parseNumbers(output, CONSUMER_SUMMARY)
    if (consumed! < records) throw new Error(`only ${consumed} of ${records} records were consumed`)
    return {
      'consume MiB/s': mebibytes!,
      'server CPU s/GB consumed': cpuSeconds / ((records * bytes) / 1e9),
    }
  }

  async measureLatency(
    topic: string,
    acks: string,
    bytes: number,
    records: number,
  ): Promise<Figures> {
    const args = ['--producer-acks', acks, '--record-size', String(bytes)]
    const { output } = await this.#run('kafka-e2e-latency', topic, records, args)
    const [average, toolP99] = parseNumbers(output, LATENCY_SUMMARY)
    const source = join(import.meta.dirname, 'RoundTrips.java')
    const program = [source, this.broker.bootstrap, topic, records, acks, bytes].map(String)
    const percentiles = await runTool(...(await apacheRelease()).java(program))
    const [p50, p99, p999] = percentiles.split('\n').map(Number)
    return {
      'e2e avg ms (tool)': average!,
      'e2e p99 ms (tool)': toolP99!,
      'e2e p50 ms': p50!,
      'e2e p99 ms': p99!,
      'e2e p99.9 ms': p999!,
    }
  }

  #runProducer(topic: string, load: ProducerLoad, records: number, reportIntervalMs: number) {
    return this.#run('kafka-producer-perf-test', topic, records, [
      ...['--throughput', String(load.rate ?? -1)],
      ...['--payload-file', writePayloadFile(this.#directory, load.bytes)],
      ...['--reporting-interval', String(reportIntervalMs)],
      ...['--command-property', ...load.properties],
    ])
  }

  /** Returns the tool's output, and the CPU time that the broker used meanwhile. */
  async #run(tool: string, topic: string, records: number, args: readonly string[]) {
    const { bootstrap, pid } = this.broker
    const common = [
      '--bootstrap-server',
      bootstrap,
      '--topic',
      topic,
      '--num-records',
      String(records),
    ]
    const command = (await apacheRelease()).tool(tool, [...common, ...args])
    const cpuBefore = cpuSecondsOf(pid)
    const output = await runTool(...command)
    return { output, cpuSeconds: cpuSecondsOf(pid) - cpuBefore }
  }
}

function parseNumbers(output: string, summary: RegExp): readonly number[] {
  const match = summary.exec(output)
  if (match === null) throw new Error(`the tool printed no summary:\n${output.slice(-800)}`)
  return match.slice(1).map(Number)
}
