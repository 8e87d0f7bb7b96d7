import type { Admin } from '@samsa/client'
import { confirmationOptions } from '../admin/confirm.ts'
import { formatFailure } from '../admin/failures.ts'
import {
  formatQueue,
  parseQueue,
  queueGroupOption,
  queueWord,
  withQueueAdmin,
} from '../admin/with-queue.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { CommandError } from '../frame/command-error.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { outputOption, show } from '../frame/output.ts'
import { list, string } from '../frame/shape.ts'

const json = list('the topics that were missing', string('', 'emails.queue.failed'))

export const queueCreateCommand: Command = command({
  words: { topic: queueWord },
  options: {
    group: { ...queueGroupOption, without: 'TOPIC-workers' },
    'dry-run': confirmationOptions['dry-run'],
    ...outputOption,
    ...brokerOptions,
  },
  notes: `The queue's other topics get the replication factor of TOPIC. If TOPIC is missing, it is created with the
broker's defaults.`,
  json,

  async run({ words: { topic }, options, terminal }) {
    const isDryRun = options['dry-run']
    const queue = await parseQueue(topic, options.group)
    const created = await withQueueAdmin(terminal, options, async (queues, admin) => [
      ...((await createIfMissing(admin, topic, isDryRun)) ? [topic] : []),
      ...(await queues.createTopics(queue, isDryRun)),
    ])
    if (created.length === 0) terminal.printMessage(`All topics of ${formatQueue(queue)} exist.`)
    await show(terminal, options.output, json, created, (names) =>
      names.map((name) => `${isDryRun ? 'Would create' : 'Created'} topic ${name}.\n`).join(''),
    )
    return ExitCode.done
  },
})

async function createIfMissing(
  admin: Admin,
  name: string,
  validateOnly: boolean,
): Promise<boolean> {
  if ((await admin.describeTopics([name])).get(name)!.ok) return false
  const outcome = (await admin.createTopics([{ name }], { validateOnly })).get(name)!
  if (outcome.ok) return true
  throw new CommandError(formatFailure(`cannot create topic ${name}`, outcome.failure))
}
