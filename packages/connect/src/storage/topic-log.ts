import { Buffer } from 'node:buffer'
import { type Logger, messageOf } from '@samsa/base'
import { Admin, ClientError, ensureCompactedTopic, type NewTopic, TopicStore } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { KafkaClientOptions } from '@samsa/service'
import type { Log, Replay } from './log.ts'

export interface TopicLogOptions {
  readonly topic: NewTopic
  /** Whether `start` creates a missing topic. Otherwise it rejects with CLIENT_REFUSED. */
  readonly mayCreate: boolean
  /** Whether the topic must have exactly one partition, so that all workers read its records in the same order. */
  readonly isOrdered?: boolean
  readonly kafka: KafkaClientOptions
  readonly logger: Logger
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString()

/** Opens a log in a compacted topic. */
export function openTopicLog(
  { isOrdered, kafka, logger, mayCreate, topic }: TopicLogOptions,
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
      if (!mayCreate) await requireTopic(admin, topic.name)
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

async function requireTopic(admin: Admin, name: string): Promise<void> {
  const outcome = (await admin.describeTopics([name])).get(name)!
  if (outcome.ok) return
  if (outcome.failure.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw outcome.failure
  throw new ClientError(
    'CLIENT_REFUSED',
    `topic ${name} does not exist, and internal.topics.automatic.creation.enable is false. Check the name, or create the topic with cleanup.policy=compact; samsa connect-internal-topics creates the worker's three topics.`,
  )
}
