import { formatCount, partitionNameOf } from '@samsa/base'
import type { Admin } from '@samsa/client'
import type { DeadLetter, Redrive, Tally } from '@samsa/client/redrive'
import { requiredConfirmationOptions, confirmOnTerminal } from '../admin/confirm.ts'
import { Failures } from '../admin/failures.ts'
import { groupWord } from '../admin/group-words.ts'
import { createProgressLine } from '../admin/progress-line.ts'
import { isSelected, parseTopicSelection } from '../admin/reset-plan.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../connection/broker-options.ts'
import { CommandError } from '../frame/command-error.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { integer, oneOf, text, texts, type ValuesOf } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, list, number, object, string } from '../frame/shape.ts'
import { table } from '../frame/table.ts'
import type { Terminal } from '../frame/terminal.ts'
import { time } from '../frame/time.ts'
import { StopSignal } from '../records/stop-signal.ts'

const GONE_SHOWN_MAX = 20

const json = object('', {
  deadLetterTopic: string('', 'dlq.workers'),
  isDryRun: boolean('', false),
  partitions: list(
    'the partitions that the selected dead letters came from',
    object('', {
      topic: string('', 'orders'),
      partition: number('', 0),
      sent: number('number of records that were sent, or would be with --dry-run', 12),
      fromCopy: number("how many of those are the dead letter's copy, which has no headers", 0),
      alreadySent: number('number of dead letters whose record an earlier run has sent', 40),
      duplicates: number('number of dead letters that repeat another of this run', 1),
      gone: number('number of records that were deleted and have no copy', 1),
      failed: number('number of records that could not be sent', 0),
      goneOffsets: list(
        'offsets of the records that are gone; at most 10,000 in all',
        number('', 7),
      ),
    }),
  ),
  skipped: number('number of dead letters for other topics than those the group consumes', 0),
  skippedTopics: list('the first 100 of those topics', string('', 'salaries')),
  invalid: number('number of records without valid __dlq.errors headers', 0),
})

type Report = (typeof json)['example']

const section = 'Filters'
const redriveOptions = {
  from: text({
    value: 'TOPIC',
    about: 'the dead-letter topic',
    without: "the group's errors.deadletterqueue.topic.name",
    completes: 'topic',
  }),
  topic: texts({
    section,
    short: 't',
    value: 'TOPIC',
    about:
      'only records of this topic or some of its partitions (orders:0,2), even if the group does not consume it',
    without: 'all topics that the group consumes',
    completes: 'topic',
  }),
  offset: integer({ section, value: 'N', about: 'only the record that had this offset' }, 0),
  cause: oneOf(['rejected', 'delivery-limit'], {
    section,
    value: 'CAUSE',
    about: 'only dead letters with this cause',
  }),
  since: time({
    section,
    value: 'TIME',
    about: 'only dead letters written at or after this time: 2026-05-01T09:30 (UTC) or @-1h',
  }),
  until: time({ section, value: 'TIME', about: 'only dead letters written before this time' }),
  count: integer({ section, short: 'c', value: 'N', about: 'send at most N records' }, 1),
  ...requiredConfirmationOptions,
  ...outputOption,
  ...brokerOptions,
}

type Options = ValuesOf<typeof redriveOptions>

export const groupRedriveCommand: Command = command({
  words: { group: groupWord },
  options: redriveOptions,
  notes: `Appends each record to its original partition again, so other groups also get it again; only their samsa/queue
workers skip it. The new record has the current time, and the headers __dlq.redrive.group, __dlq.redrive.topic and
__dlq.redrive.offset. It is read from the topic; if it was deleted there, the dead letter's copy is sent, and without a
copy it is reported as gone. So is a record without a copy that is over 10 s newer than its dead letter, because the
topic has probably been recreated.

A record is sent only once: the command lists what it has sent in a topic that it creates, named like the dead-letter
topic plus ".redriven". Ctrl-C is safe. After a kill or a timeout, the next run may repeat up to 500 records.
On a terminal the command asks for confirmation. Without a terminal it needs --yes.`,
  examples: [
    { line: 'samsa group redrive workers --dry-run' },
    { line: 'samsa group redrive workers --cause delivery-limit --since @-2h --yes' },
    { line: 'samsa group redrive workers -t orders:0 --offset 17', about: 'send one record' },
  ],
  json,

  async run({ words: { group }, options, terminal }) {
    const isWanted = buildFilter(options)
    const failures = new Failures()
    await withAdmin(terminal, options, async (admin) => {
      const { redrive, deadLetterTopic } = await createRedrive(admin, group, options, isWanted)
      try {
        await redrive.open()
        const isDryRun = options['dry-run']
        const report = async (isPlan: boolean): Promise<Report> =>
          toReport(await runPass(terminal, redrive, isPlan, failures), deadLetterTopic, isPlan)
        let result = await report(isDryRun || !options.yes)
        const isAsked = result.isDryRun && !isDryRun && countOf(result, 'sent') > 0
        if (isAsked) {
          await confirm(terminal, admin, result)
          result = await report(false)
        }
        await show(terminal, options.output, json, { ...result, isDryRun }, formatReport)
        if (!isAsked) await warnOfEffects(terminal, admin, result)
      } finally {
        await redrive.close()
      }
    })
    failures.throwAny()
    return ExitCode.done
  },
})

function buildFilter(options: Options): (letter: DeadLetter) => boolean {
  const { offset, cause, since = -Infinity, until = Infinity } = options
  const selections = options.topic.map(parseTopicSelection)
  return (letter) =>
    isSelected(selections, letter) &&
    (offset === undefined || letter.offset === offset) &&
    (cause === undefined || letter.cause === cause) &&
    letter.timeMs >= since &&
    letter.timeMs < until
}

async function createRedrive(
  admin: Admin,
  groupId: string,
  options: Options,
  isWanted: (letter: DeadLetter) => boolean,
): Promise<{ readonly redrive: Redrive; readonly deadLetterTopic: string }> {
  const [{ findDeadLetterTopic, findTargetTopics, Redrive }, { buildClientOptions }] =
    await Promise.all([import('@samsa/client/redrive'), import('../connection/connect.ts')])
  const named = options.topic.map((it) => parseTopicSelection(it).name)
  const topics = await findTargetTopics(admin, groupId, named)
  const deadLetterTopic = await findDeadLetterTopic(admin, groupId, options.from)
  const redrive = new Redrive(admin, await buildClientOptions(options), {
    groupId,
    deadLetterTopic,
    topics,
    isSelected: isWanted,
    countMax: options.count ?? Infinity,
    timeoutMs: options.timeout,
  })
  return { redrive, deadLetterTopic: deadLetterTopic.name }
}

async function runPass(
  terminal: Terminal,
  redrive: Redrive,
  isDryRun: boolean,
  failures: Failures,
): Promise<Tally> {
  // A pass that sends nothing needs no orderly stop, so Ctrl-C ends the process.
  const stop = isDryRun ? undefined : new StopSignal(terminal)
  const showProgress = createProgressLine(terminal)
  const onProgress = (tally: Tally, readCount: number, totalCount: number): void => {
    const line = `read ${readCount} of ${formatCount(totalCount, 'dead letter')}, ${tally.sentCount} ${isDryRun ? 'to send' : 'sent'}`
    showProgress(line, readCount, totalCount)
  }
  try {
    const isStopped = (): boolean => stop?.reason !== undefined
    const tally = await redrive.run({ isDryRun, failures, isStopped, onProgress })
    if (isStopped()) failures.add('interrupted. Run the command again to send the rest.')
    return tally
  } finally {
    terminal.showStatus?.('')
    stop?.end()
  }
}

function toReport(tally: Tally, deadLetterTopic: string, isDryRun: boolean): Report {
  return {
    deadLetterTopic,
    isDryRun,
    partitions: tally.partitions,
    skipped: tally.otherTopicLetters,
    skippedTopics: [...tally.otherTopics].sort(),
    invalid: tally.invalid,
  }
}

function countOf({ partitions }: Report, count: 'sent' | 'fromCopy' | 'failed'): number {
  return partitions.reduce((sum, it) => sum + it[count], 0)
}

async function confirm(terminal: Terminal, admin: Admin, plan: Report): Promise<void> {
  const records = formatCount(countOf(plan, 'sent'), 'record')
  terminal.printMessage(formatReport(plan).trimEnd())
  await warnOfEffects(terminal, admin, plan)
  if (await confirmOnTerminal(terminal, `Send ${records}?`)) return
  throw new CommandError(`nothing was sent. Use --yes to send ${records}.`)
}

async function warnOfEffects(terminal: Terminal, admin: Admin, report: Report): Promise<void> {
  const topics = [
    ...new Set(report.partitions.filter(({ sent }) => sent > 0).map(({ topic }) => topic)),
  ]
  if (topics.length === 0) return
  const verb = report.isDryRun ? 'would' : 'will'
  terminal.printMessage(
    `Every other group that reads ${topics.join(', ')} ${verb} get these records again; only samsa/queue workers skip them.`,
  )
  const { findCompacted } = await import('@samsa/client/redrive')
  for (const topic of await findCompacted(admin, topics))
    terminal.printMessage(
      `Topic ${topic} is compacted, so each record ${verb} replace any newer value of its key.`,
    )
}

function formatReport(report: Report): string {
  const { deadLetterTopic, isDryRun, partitions, skipped, skippedTopics, invalid } = report
  const [sent, fromCopy] = [countOf(report, 'sent'), countOf(report, 'fromCopy')]
  const hasFailed = countOf(report, 'failed') > 0
  const rows = table(
    [
      'TOPIC',
      'PARTITION',
      isDryRun ? 'TO-SEND' : 'SENT',
      'ALREADY-SENT',
      'DUPLICATES',
      'GONE',
      ...(hasFailed ? ['FAILED'] : []),
    ],
    partitions.map((it) => [
      it.topic,
      it.partition,
      it.sent,
      it.alreadySent,
      it.duplicates,
      it.gone,
      ...(hasFailed ? [it.failed] : []),
    ]),
  )
  const lines = partitions.flatMap(({ gone, goneOffsets, ...partition }) => {
    if (gone === 0) return []
    const shown = goneOffsets.slice(0, GONE_SHOWN_MAX)
    const more = gone > shown.length ? ` and ${gone - shown.length} more` : ''
    return `Gone from ${partitionNameOf(partition)}, and not copied to the dead letter: ${gone === 1 ? 'offset' : 'offsets'} ${shown.join(', ')}${more}.`
  })
  if (skipped > 0) {
    lines.push(
      `Skipped ${formatCount(skipped, 'dead letter')} for ${skippedTopics.join(', ')}, which the group does not consume. To allow an existing topic, name it with --topic.`,
    )
  }
  if (invalid > 0)
    lines.push(`Skipped ${formatCount(invalid, 'record')} without valid __dlq.errors headers.`)
  const copies =
    fromCopy === 0 ? '' : `, ${fromCopy} of them from the dead letter's copy, without their headers`
  lines.push(
    sent === 0 && !hasFailed
      ? `Nothing to send from ${deadLetterTopic}.`
      : `${isDryRun ? 'Would send' : 'Sent'} ${formatCount(sent, 'record')} from ${deadLetterTopic}${copies}.`,
  )
  return `${partitions.length === 0 ? '' : `${rows}\n`}${lines.join('\n')}\n`
}
