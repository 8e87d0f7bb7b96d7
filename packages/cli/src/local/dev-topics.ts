import type { Address, Logger } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { Admin } from '@samsa/client'
import { pollUntil } from '../admin/poll-until.ts'
import { CommandError } from '../frame/command-error.ts'

const TOPIC_ALREADY_EXISTS = 36
const LEADERS_MS_MAX = 30_000

export interface DevTopic {
  readonly name: string
  readonly partitions?: number
}

/**
 * Creates the topics of `samsa dev --topic` that do not exist, and waits until every node knows their leaders, so
 * that a client's first request succeeds. `nodes` are listeners that need no login.
 */
export async function createDevTopics(
  topics: readonly DevTopic[],
  nodes: readonly Address[],
  logger: Logger,
): Promise<void> {
  const doors = createNodeDoors()
  const open = (bootstrap: readonly Address[]): Admin =>
    new Admin({ ...doors, bootstrap, clientId: 'samsa' })
  const admins = nodes.map((node) => open([node]))
  try {
    const existing = new Map((await admins[0]!.listTopics()).map((it) => [it.name, it]))
    for (const { name, partitions } of topics) {
      const count = existing.get(name)?.partitions.length
      if (count === undefined || (partitions ?? count) === count) continue
      logger.log(
        'warn',
        `--topic ${name}:${partitions}: the existing topic keeps its ${count} partitions`,
      )
    }
    const missing = topics.filter(({ name }) => !existing.has(name))
    if (missing.length === 0) return
    for (const [name, outcome] of await admins[0]!.createTopics(missing)) {
      // A client may have auto-created the topic in the meantime.
      if (!outcome.ok && outcome.failure.errorCode !== TOPIC_ALREADY_EXISTS)
        throw new CommandError(`cannot create topic ${name}: ${outcome.failure.message}`)
    }
    for (const admin of admins) {
      await pollUntil(LEADERS_MS_MAX, async () => {
        const led = (await admin.listTopics()).filter(({ partitions }) =>
          partitions.every(({ leaderId }) => leaderId >= 0),
        )
        const waiting = missing.find(({ name }) => !led.some((it) => it.name === name))
        return waiting && `topic ${waiting.name} was created, but has a partition without a leader.`
      })
    }
  } finally {
    for (const admin of admins) admin.close()
  }
}
