import { escapeUnprintable } from '@samsa/base'
import type { Admin } from '@samsa/client'
import type { QueueAdmin, QueueRef } from '@samsa/client/queue-admin'
import type { ConnectionArgs } from '../connection/broker-options.ts'
import { createStallReporter } from '../connection/stall-reporter.ts'
import { CommandError } from '../frame/command-error.ts'
import { type Option, valued, type Word, word } from '../frame/option.ts'
import type { Terminal } from '../frame/terminal.ts'
import { UsageError } from '../frame/usage-error.ts'
import { Failures } from './failures.ts'
import { resolveTopics } from './resolve-topics.ts'
import { withAdmin } from './with-admin.ts'

export const queueWord: Word<string> = word('TOPIC', "the queue's topic", { completes: 'topic' })

export const queueGroupOption: Option<string | undefined> = valued(
  {
    short: 'g',
    value: 'GROUP',
    about: "the workers' group",
    without: "the topic's only group, or TOPIC-workers",
    completes: 'group',
  },
  (group, label) => {
    if (group !== '') return group
    throw new UsageError(`${label} must not be empty.`)
  },
)

export function withQueueAdmin<Value>(
  terminal: Terminal,
  options: ConnectionArgs,
  task: (queues: QueueAdmin, admin: Admin) => Promise<Value>,
): Promise<Value> {
  return withAdmin(terminal, options, async (admin) => {
    const [library, { buildClientOptions }] = await Promise.all([
      import('@samsa/client/queue-admin'),
      import('../connection/connect.ts'),
    ])
    const reportStall = createStallReporter((line) => terminal.printMessage(line))
    const queues = new library.QueueAdmin({
      ...(await buildClientOptions(options)),
      onStall: (stall) => stall.error && reportStall(stall),
    })
    try {
      return await task(queues, admin)
    } finally {
      queues.close()
    }
  })
}

/** Finds the queue that a command line names. A mistyped topic or group fails, because it would show no failed jobs. */
export function withQueue<Value>(
  terminal: Terminal,
  topic: string,
  options: ConnectionArgs & { readonly group: string | undefined },
  task: (queues: QueueAdmin, queue: QueueRef) => Promise<Value>,
): Promise<Value> {
  return withQueueAdmin(terminal, options, async (queues, admin) => {
    const named = await parseQueue(topic, options.group)
    if (await queues.isInUse(named)) return task(queues, named)
    const others = (await queues.listQueues()).filter((it) => it.topic === topic)
    if (others.length === 0) {
      const failures = new Failures()
      await resolveTopics(admin, [topic], false, failures)
      failures.throwAny()
    }
    if (others.length === 0 || others.some(({ groupId }) => groupId === named.groupId))
      return task(queues, named)
    if (options.group === undefined && others.length === 1) return task(queues, others[0]!)
    const groups = others.map(({ groupId }) => groupId).join(', ')
    throw new CommandError(
      escapeUnprintable(
        `queue ${topic} has no group ${named.groupId}. Choose one with --group: ${groups}.`,
      ),
    )
  })
}

export async function parseQueue(topic: string, group: string | undefined): Promise<QueueRef> {
  const { defaultGroupOf, parseQueueTopic } = await import('@samsa/client/queue-admin')
  const owner = parseQueueTopic(topic)
  if (owner === undefined) return { topic, groupId: group ?? defaultGroupOf(topic) }
  throw new UsageError(`Topic ${topic} is part of a queue. Specify its main topic, ${owner.topic}.`)
}

export function formatQueue({ topic, groupId }: QueueRef): string {
  return escapeUnprintable(`queue ${topic} (group ${groupId})`)
}
