import { Admin, type ClusterOptions, isRetriable, type NewTopic } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { TaskScope } from './task-scope.ts'

/** Creates a topic unless it exists, and waits for Kafka for as long as the task runs. */
export async function ensureTopic(
  scope: TaskScope,
  options: ClusterOptions,
  topic: NewTopic,
): Promise<void> {
  const admin = new Admin(options)
  const close = (): void => admin.close()
  scope.life.ending.addEventListener('abort', close)
  try {
    for (let failuresCount = 1; ; failuresCount++) {
      try {
        await createIfMissing(scope, admin, topic)
        return scope.reportRecovery()
      } catch (error) {
        if (!isRetriable(error)) throw error
        await scope.sleep(scope.reportRetry(error, failuresCount))
        scope.life.stopping.throwIfAborted()
      }
    }
  } finally {
    scope.life.ending.removeEventListener('abort', close)
    close()
  }
}

async function createIfMissing(scope: TaskScope, admin: Admin, topic: NewTopic): Promise<void> {
  const { name } = topic
  // The topic is described first, so that using an existing one needs no permission to create it.
  if ((await admin.describeTopics([name])).get(name)?.ok === true) return
  const outcome = (await admin.createTopics([topic])).get(name)!
  if (outcome.ok) scope.logger.log('info', `created topic ${name}`)
  else if (outcome.failure.errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) throw outcome.failure
}
