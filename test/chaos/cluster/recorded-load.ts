import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { eventually } from '../../support/eventually.ts'
import { judge } from './judge.ts'
import { readToEnd, RecordedProducer } from './kafkajs-clients.ts'
import { Recorder } from './recorder.ts'

const PROGRESS_MS_MAX = 120_000

export interface LoadOptions {
  /** Gets the histories. */
  readonly folder: string
  readonly bootstrap: string
  readonly topic: string
  readonly partitions: number
}

/** An idempotent producer of kafkajs with acks=all, whose history is judged against what is read in the end. */
export class RecordedLoad {
  readonly kafka: Kafka
  readonly #options: LoadOptions
  readonly #recorders: Recorder[]
  readonly #producer: RecordedProducer

  private constructor(options: LoadOptions) {
    const { bootstrap, partitions, topic } = options
    const retry = { retries: 50, initialRetryTime: 50, maxRetryTime: 500 }
    this.kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING, retry })
    this.#options = options
    this.#recorders = []
    const recorder = this.recorder('producer')
    this.#producer = new RecordedProducer(this.kafka, recorder, 'producer', topic, partitions)
  }

  static async start(options: LoadOptions): Promise<RecordedLoad> {
    const load = new RecordedLoad(options)
    await load.#producer.start()
    return load
  }

  get acknowledged(): number {
    return this.#producer.acknowledged
  }

  /** For another client, whose history is judged too. */
  recorder(client: string): Recorder {
    const recorder = new Recorder(join(this.#options.folder, `${client}.history`), client)
    this.#recorders.push(recorder)
    return recorder
  }

  /** Resolves once each partition has got more records. */
  async progress(): Promise<void> {
    const count = this.#producer.acknowledged + 10 * this.#options.partitions
    const look = (): true | undefined => this.#producer.acknowledged > count || undefined
    await eventually('the producer goes on', look, PROGRESS_MS_MAX)
  }

  stop(): Promise<void> {
    return this.#producer.stop()
  }

  /** After `stop`. Resolves with the checker's last line, and rejects with all that it says of an anomaly. */
  async judge(): Promise<string> {
    await readToEnd(this.kafka, this.recorder('reader'), this.#options.topic)
    const lines: string[] = []
    const paths = this.#recorders.map(({ path }) => path)
    const { counts } = await judge(paths, (line) => lines.push(line))
    if ([...counts.values()].some((count) => count > 0)) throw new Error(lines.join('\n'))
    return lines.at(-1)!.trim()
  }
}
