import { CODEC_GZIP } from '@samsa/protocol'
import { type ClientError, Producer, type ProducerOptions, type ProducerRecord } from '../index.ts'
import { isTooLarge } from '../producer/produce-outcome.ts'

export interface RecordWithCodec {
  readonly record: ProducerRecord
  readonly codec: number
}

/**
 * Sends each record with the codec that it had. A topic limits the compressed size, and its consumers may not know
 * other codecs. A record that is too large nevertheless gets one more attempt with gzip, which every client reads.
 */
export class RecordSender {
  readonly #options: ProducerOptions
  readonly #producers = new Map<number, Producer>()

  constructor(options: ProducerOptions) {
    this.#options = options
  }

  producerFor(codec: number): Producer {
    const producer = this.#producers.get(codec) ?? new Producer({ ...this.#options, codec })
    this.#producers.set(codec, producer)
    return producer
  }

  /** Returns the errors of the records that were not written. */
  async send<Item extends RecordWithCodec>(
    items: readonly Item[],
  ): Promise<ReadonlyMap<Item, ClientError>> {
    const errors = new Map<Item, ClientError>()
    const sendWith = async (codec: number, some: readonly Item[]): Promise<void> => {
      const results = await this.producerFor(codec).sendAllSettled(some.map(({ record }) => record))
      for (const { firstIndex, error } of results) {
        if (error === undefined) errors.delete(some[firstIndex]!)
        else errors.set(some[firstIndex]!, error)
      }
    }
    // Only neighbors are sent together, which keeps the records' order.
    for (let first = 0, end = 0; first < items.length; first = end) {
      const { codec } = items[first]!
      while (items[end]?.codec === codec) end++
      const run = items.slice(first, end)
      await sendWith(codec, run)
      const large = run.filter((it) => isTooLarge(errors.get(it)?.errorCode ?? 0))
      if (large.length > 0 && codec !== CODEC_GZIP) await sendWith(CODEC_GZIP, large)
      // Waiting for the timeout of each further run could outlast the redrive's lease.
      const timeout = errors.values().find(({ code }) => code === 'CLIENT_TIMED_OUT')
      while (timeout !== undefined && end < items.length) errors.set(items[end++]!, timeout)
    }
    return errors
  }

  abort(): void {
    for (const producer of this.#producers.values()) producer.abort()
  }
}
