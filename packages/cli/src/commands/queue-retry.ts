import { formatCount } from '@samsa/base'
import type { FailedSelection, QueueAdmin } from '@samsa/client/queue-admin'
import { confirmOnTerminal, requiredConfirmationOptions } from '../admin/confirm.ts'
import { Failures } from '../admin/failures.ts'
import { createProgressLine } from '../admin/progress-line.ts'
import { formatQueue, queueGroupOption, queueWord, withQueue } from '../admin/with-queue.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { CommandError } from '../frame/command-error.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag, optionalWords } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, number, object, string } from '../frame/shape.ts'
import type { Terminal } from '../frame/terminal.ts'
import { UsageError } from '../frame/usage-error.ts'
import { StopSignal } from '../records/stop-signal.ts'

const verbs = {
  retry: { question: 'Retry', done: 'Retried' },
  discard: { question: 'Discard', done: 'Discarded' },
} as const

type Action = keyof typeof verbs

const json = object('', {
  topic: string('', 'emails'),
  groupId: string('', 'emails-workers'),
  isDryRun: boolean('', false),
  jobs: number('', 12),
})

const CONFIRMATION_NOTE = 'The command asks first. Without a terminal it needs --yes.'

export const queueRetryCommand: Command = defineCommand('retry', {
  notes: `A job gets all its attempts again, in this group only. A cancelled job does not run. Ctrl-C is safe. After a
kill or a timeout, the next run may repeat up to 500 jobs.
${CONFIRMATION_NOTE}`,
  examples: [{ line: 'samsa queue retry emails --all --yes' }],
})

export const queueDiscardCommand: Command = defineCommand('discard', {
  notes: `The jobs count as dropped. ${CONFIRMATION_NOTE}`,
  examples: [{ line: 'samsa queue discard emails 0-17' }],
})

function defineCommand(action: Action, help: Pick<Command, 'notes' | 'examples'>): Command {
  return command({
    ...help,
    words: { topic: queueWord, ids: optionalWords('ID', 'IDs of failed jobs') },
    options: {
      all: flag({ about: 'all jobs that have failed so far' }),
      group: queueGroupOption,
      ...requiredConfirmationOptions,
      ...outputOption,
      ...brokerOptions,
    },
    json,

    async run({ words: { topic, ids }, options, terminal }) {
      const { all, 'dry-run': isDryRun } = options
      if (all === ids.length > 0) throw new UsageError('Specify either job IDs or --all.')
      const failures = new Failures()
      await withQueue(terminal, topic, options, async (queues, queue) => {
        const selection = await queues.selectFailed(queue, all ? 'all' : { ids })
        for (const id of selection.missingIds)
          failures.add(
            `${formatQueue(queue)} has no failed job ${id}. Run "samsa queue jobs" with this ID to see its state.`,
          )
        if (selection.isPartial && (all || failures.count > 0))
          failures.add(
            'there are too many failed jobs for one run, so the newest were left out. Run the command again once the oldest are gone.',
          )
        const formatJobs = (count: number): string =>
          `${formatCount(count, 'failed job')} of ${formatQueue(queue)}`
        let jobs = selection.offsets.length
        if (jobs > 0 && !isDryRun) {
          const question = `${verbs[action].question} ${formatJobs(jobs)}?`
          if (!options.yes && !(await confirmOnTerminal(terminal, question)))
            throw new CommandError(
              `nothing was changed. Use --yes to ${action} ${formatJobs(jobs)}.`,
            )
          jobs = await resolveJobs(terminal, queues, action, selection, failures)
        }
        await show(terminal, options.output, json, { ...queue, isDryRun, jobs }, () =>
          jobs === 0 && failures.count > 0
            ? ''
            : `${isDryRun ? `Would ${action}` : verbs[action].done} ${formatJobs(jobs)}.\n`,
        )
      })
      failures.throwAny()
      return ExitCode.done
    },
  })
}

async function resolveJobs(
  terminal: Terminal,
  queues: QueueAdmin,
  action: Action,
  selection: FailedSelection,
  failures: Failures,
): Promise<number> {
  const stop = new StopSignal(terminal)
  const showProgress = createProgressLine(terminal)
  let cancelledCount = 0
  try {
    const { count, failure } = await queues[action](selection, {
      isStopped: () => stop.reason !== undefined,
      onCancelled: () => void cancelledCount++,
      onProgress: (done, total) =>
        showProgress(
          `${verbs[action].done} ${formatCount(done, 'job')} (${Math.floor((100 * done) / total)}%)`,
          done,
          total,
        ),
    })
    if (failure !== undefined) failures.add(failure.message)
    else if (stop.reason !== undefined && count < selection.offsets.length)
      failures.add(`interrupted. Run the command again to ${action} the rest.`)
    return count
  } finally {
    terminal.showStatus?.('')
    stop.end()
    if (cancelledCount > 0)
      terminal.printMessage(
        `${formatCount(cancelledCount, 'job')} had been cancelled, and will end without running.`,
      )
  }
}
