import { Buffer } from 'node:buffer'
import { type Logger, messageOf } from '@samsa/base'
import { Admin, ClientError, ensureCompactedTopic, type NewTopic, TopicStore } from '@samsa/client'
import type { KafkaClientOptions } from '@samsa/service'
import type { Log, Replay } from './log.ts'

export interface TopicLogOptions {
  readonly topic: NewTopic
  /** Whether the topic must have exactly one partition, so that all workers read its records in the same order. */
  readonly isOrdered?: boolean
  readonly kafka: KafkaClientOptions
  readonly logger: Logger
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString()

/** Opens a log in a compacted topic. Its `start` creates the topic if it is missing. */
export function openTopicLog(
  { isOrdered, kafka, logger, topic }: TopicLogOptions,
  replay: Replay,
): Log {
  const admin = new Admin(kafka.admin)
  const store = new TopicStore({
    ...kafka,
    topic: topic.name,
    replay: (records) =>
      replay(
        records.map(({ key, offset, value }) => ({
          key: key === null ? '' : textOf(key),
          value: value && textOf(value),
          offset,
        })),
      ),
    onError: (error) => logger.log('warn', `Cannot read topic ${topic.name}: ${messageOf(error)}`),
  })
  return {
    async start() {
      const partitions = await ensureCompactedTopic(admin, topic)
      if (isOrdered === true && partitions > 1) {
        const message = `topic ${topic.name} has ${partitions} partitions, but must have exactly one. Set config.storage.topic to another topic.`
        throw new ClientError('CLIENT_REFUSED', message)
      }
      await store.start()
      admin.close()
    },
    readToEnd: () => store.readToEnd(),
    write: (entries, transactional) => store.write(entries, transactional),
    close() {
      admin.close()
      store.close()
    },
  }
}
