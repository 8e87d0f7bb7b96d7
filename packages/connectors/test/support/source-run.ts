import {
  parseConfig,
  type ConnectRecord,
  type OffsetFields,
  type Progress,
  type Properties,
  type SourceBatch,
  type SourcePlugin,
} from '@samsa/connect/api'

/** Runs a source's `read` without Kafka, so that a test decides when batches are taken and offsets are stored. */
export class SourceRun {
  readonly records: ConnectRecord[] = []
  /** Each line has the level, the message and its fields. */
  readonly logs: string[] = []
  readonly warnings: string[] = []
  readonly progress: (Progress | null)[] = []
  /** The offset of the last batch that was committed. */
  offset: OffsetFields | undefined
  readonly #stopping = new AbortController()
  readonly #batches: AsyncIterator<SourceBatch>

  constructor(plugin: SourcePlugin, properties: Properties, offset?: OffsetFields) {
    const { config, problems } = parseConfig(plugin.config, properties, plugin.unsupported)
    if (problems.length > 0) throw new Error(problems[0]!.message)
    this.offset = offset
    this.#batches = plugin
      .read({
        config,
        properties,
        connectorName: 'test',
        taskId: 0,
        signal: this.#stopping.signal,
        logger: {
          log: (level, message, fields) =>
            void this.logs.push(`${level} ${message} ${JSON.stringify(fields ?? {})}`),
        },
        progress: (progress) => void this.progress.push(progress),
        offsetOf: () => Promise.resolve(offset),
        warn: (message) => void this.warnings.push(message),
      })
      [Symbol.asyncIterator]()
  }

  /** Takes a batch without committing it or keeping its records. Returns undefined if the source has finished. */
  async next(): Promise<SourceBatch | undefined> {
    const next = await this.#batches.next()
    return next.done === true ? undefined : next.value
  }

  /** Takes and commits batches until the condition holds. */
  async until(isDone: (run: SourceRun) => boolean | Promise<boolean>): Promise<this> {
    while (!(await isDone(this))) {
      const batch = await this.next()
      if (batch === undefined) throw new Error('the source has finished')
      this.records.push(...batch.records)
      this.offset = batch.offsets?.[0]?.offset ?? this.offset
      await batch.onCommitted?.()
    }
    return this
  }

  take(count: number): Promise<this> {
    return this.until(() => this.records.length >= count)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#batches.return?.()
  }
}
