import type { Logger } from '@samsa/base'
import { Admin, type ConsumerOptions } from '@samsa/client'
import type { KafkaClientOptions } from '@samsa/service'
import type { LoginCaller } from '@samsa/service/login'
import { RecordSender, type SendTotals } from './record-sender.ts'
import { Topics } from './topics.ts'

/** The Kafka clients' default timeout. It ends before the 30 seconds after which many HTTP clients give up. */
const OPERATION_MS_DEFAULT = 20_000
/** The default `fetch.max.bytes`. A consumer instance buffers at most about twice this much for each broker. */
const FETCH_BYTES_DEFAULT = 4 * 1024 * 1024

/** The user for whom a request acts. */
export type Caller = LoginCaller<KafkaClients>

/** The Kafka clients of one Kafka principal. They connect at their first use. */
export class KafkaClients {
  readonly sender: RecordSender
  readonly topics: Topics
  /** The options from which this principal's consumers are created. */
  readonly consumerOptions: ConsumerOptions
  readonly #admin: Admin

  constructor(
    { admin, producer, consumer }: KafkaClientOptions,
    totals: SendTotals,
    logger: Logger,
  ) {
    this.#admin = new Admin({
      ...admin,
      operationMsMax: admin.operationMsMax ?? OPERATION_MS_DEFAULT,
    })
    this.topics = new Topics(this.#admin)
    this.sender = new RecordSender(producer, totals, logger)
    const fetchBytesMax = consumer.fetchBytesMax ?? FETCH_BYTES_DEFAULT
    this.consumerOptions = {
      ...consumer,
      operationMsMax: consumer.operationMsMax ?? OPERATION_MS_DEFAULT,
      fetchBytesMax,
      bufferedBytesMax: Math.max(1, fetchBytesMax),
    }
  }

  /** Closes the Kafka clients, after waiting up to `graceMs` for pending records to be acknowledged. */
  async close(graceMs: number): Promise<void> {
    await this.sender.close(graceMs)
    this.#admin.close()
  }
}
