import { type Health, healthOf } from '../admin/health.ts'
import { withAdmin } from '../admin/with-admin.ts'
import { brokerOptions } from '../broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { outputOption } from '../frame/output.ts'
import { boolean, list, nullable, number, object, string } from '../frame/shape.ts'
import { show } from '../frame/show.ts'
import { facts, table } from '../frame/table.ts'
import { counted, sizeText } from '../frame/text.ts'

/** What is ill may not answer at all: then that is what there is to know. */
const PATIENCE_MS = 5000
/** So that it stays one screen. */
const PROBLEMS_SHOWN_MAX = 12
const GROUPS_SHOWN_MAX = 5

const json = object('', {
  clusterId: string('', 'J8dvM2RcQ1y0xGqEgY2a3A'),
  isWell: boolean('whether there are no problems', true),
  problems: list(
    'a sentence for each thing that somebody should look at',
    string('', 'broker 2 is away'),
  ),
  controller: nullable(number('node id of the active controller; null where none answers', 1)),
  controllerEpoch: nullable(number('', 4)),
  voters: list(
    'of the metadata quorum; empty where no controller answers',
    object('', {
      nodeId: number('', 1),
      isAway: boolean('it has not fetched from the leader for 5 s', false),
    }),
  ),
  brokers: list(
    'those that are there',
    object('', { nodeId: number('', 1), address: string('', 'localhost:9092') }),
  ),
  topics: number("how many, without Kafka's own", 4),
  partitions: number('of these topics', 12),
  withoutLeader: list('partitions', string('', 'orders-0')),
  underReplicated: list('partitions', string('', 'orders-1')),
  directories: list(
    'log directories',
    object('', {
      nodeId: number('', 1),
      path: string('', '/var/lib/samsa'),
      usedBytes: number('by partitions', 83_021),
      freeBytes: nullable(number('of the file system; null where the broker does not say', 51e9)),
      totalBytes: nullable(number('of the file system; null where the broker does not say', 62e9)),
      isFailed: boolean('', false),
    }),
  ),
  truncations: list(
    'those that may have removed acknowledged records, as long as the broker keeps a copy',
    object('', {
      nodeId: number('', 3),
      partition: string('', 'orders-0'),
      firstOffset: number('the first offset that was removed', 100),
      endOffset: number('the log end offset before the truncation', 200),
      timeMs: number('milliseconds since 1970', 1_777_627_800_000),
      path: string(
        'the copy on that broker; empty if none could be written',
        '/var/lib/samsa/orders-0.100-200.1777627800000.truncated',
      ),
    }),
  ),
  groups: list(
    'those that lag most first',
    object('', {
      groupId: string('', 'billing'),
      state: string('', 'Stable'),
      lag: number('records to be read still', 17),
    }),
  ),
})

export const statusCommand: Command = command({
  options: { ...outputOption, ...brokerOptions },
  notes:
    'Exit code 1 when something is not well; a group that lags is shown, and no problem by itself.',
  json,

  async run({ options, terminal }) {
    const { clusterId, ...health } = await withAdmin(
      terminal,
      { ...options, timeout: Math.min(options.timeout, PATIENCE_MS) },
      healthOf,
    )
    const isWell = health.problems.length === 0
    const status = { clusterId, isWell, ...health }
    await show(terminal, options.output, json, status, statusText)
    return isWell ? ExitCode.done : ExitCode.failed
  },
})

function statusText(health: Health): string {
  const { problems, brokers, topics, partitions, directories, groups } = health
  const isWell = problems.length === 0
  const controller =
    health.controller === null
      ? 'none answers'
      : `node ${health.controller}, epoch ${health.controllerEpoch}`
  const told = problems.slice(0, PROBLEMS_SHOWN_MAX).map((problem) => `  ${problem}\n`)
  const left = problems.length - told.length
  const voters = health.voters.map(({ nodeId, isAway }) => `${nodeId}${isAway ? ' (away)' : ''}`)
  const isCluster = voters.length > 1 || brokers.length > 1
  const head = facts([
    ['status', isWell ? 'well' : counted(problems.length, 'problem')],
    ['cluster', health.clusterId],
    ['controller', controller],
    ...(isCluster && voters.length > 0 ? [['voters', voters.join(', ')] as const] : []),
    ['brokers', brokers.map(({ nodeId, address }) => `${nodeId} at ${address}`).join(', ')],
    ['topics', `${topics} with ${counted(partitions, 'partition')}`],
  ])
  const ofDirectories = table(
    ['BROKER', 'DIRECTORY', '>USED', '>FREE', '>OF'],
    directories.map(({ nodeId, path, usedBytes, freeBytes, totalBytes, isFailed }) => [
      nodeId,
      path,
      isFailed ? 'failed' : sizeText(usedBytes),
      freeBytes === null ? null : sizeText(freeBytes),
      totalBytes === null ? null : sizeText(totalBytes),
    ]),
  )
  const lagging = groups.filter(({ lag }) => lag > 0)
  const ofGroups = table(
    ['GROUP', 'STATE', 'LAG'],
    lagging.slice(0, GROUPS_SHOWN_MAX).map(({ groupId, state, lag }) => [groupId, state, lag]),
  )
  const others = lagging.length - GROUPS_SHOWN_MAX
  return [
    head,
    ...(isWell ? [] : [`${told.join('')}${left > 0 ? `  and ${left} more\n` : ''}`]),
    ofDirectories,
    ...(lagging.length === 0
      ? []
      : [`${ofGroups}${others > 0 ? `and ${others} more: samsa group list\n` : ''}`]),
  ].join('\n')
}
