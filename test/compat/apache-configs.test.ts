import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { PlainClient } from '../support/plain-client.ts'
import { maskOutput, type ToolStep } from './support/apache-tools.ts'
import { BothBrokers } from './support/both-brokers.ts'

interface ConfigStep extends ToolStep {
  /** Selects the lines to compare. Default: all lines. */
  readonly only?: RegExp
  /**
   * Whether the comparison ignores static configs that either broker was started with, such as directories, ports
   * and sizes.
   */
  readonly withoutStatic?: true
}

const configs = (...argv: readonly string[]): ToolStep => ({
  tool: 'kafka-configs',
  arguments: ['--bootstrap-server', 'BOOTSTRAP', ...argv],
})
const alter = (type: string, name: string, added: string, deleted?: string): ToolStep =>
  configs(
    '--alter',
    ...['--entity-type', type],
    ...(name === '' ? ['--entity-default'] : ['--entity-name', name]),
    ...(added === '' ? [] : ['--add-config', added]),
    ...(deleted === undefined ? [] : ['--delete-config', deleted]),
  )
const describeConfigs = (type: string, ...argv: readonly string[]): ToolStep =>
  configs('--describe', '--entity-type', type, ...argv)
const metrics = (...argv: readonly string[]): ToolStep => ({
  tool: 'kafka-client-metrics',
  arguments: ['--bootstrap-server', 'BOOTSTRAP', ...argv],
})

/** Later commands read back the configs that earlier ones altered, so that a constant response cannot pass. */
const steps: readonly (readonly [name: string, step: ConfigStep])[] = [
  [
    'alters all brokers',
    alter('brokers', '', 'message.max.bytes=2000000,log.retention.ms=7000000'),
  ],
  [
    'alters one broker',
    alter('brokers', '1', 'log.retention.ms=8000000,log.cleanup.policy=[compact,delete]'),
  ],
  ['describes the cluster-wide broker defaults', describeConfigs('brokers', '--entity-default')],
  ['describes one broker', describeConfigs('brokers', '--entity-name', '1')],
  [
    'describes every config of a broker',
    { ...describeConfigs('brokers', '--entity-name', '1', '--all'), withoutStatic: true },
  ],
  ['rejects a change to a read-only config', alter('brokers', '1', 'node.id=2')],
  [
    'rejects a value that conflicts with other configs',
    alter('brokers', '1', 'log.retention.ms=0'),
  ],
  ['rejects too large a change of a thread count', alter('brokers', '1', 'num.io.threads=100')],
  ['deletes a broker config', alter('brokers', '1', '', 'log.cleanup.policy')],
  ['alters a topic', alter('topics', 't', 'retention.bytes=5000000,flush.ms=9000')],
  [
    'describes the sources of a topic’s configs',
    describeConfigs('topics', '--entity-name', 't', '--all'),
  ],
  ['alters a group', alter('groups', 'g', 'consumer.session.timeout.ms=50000')],
  [
    'rejects a group config outside the broker’s limits',
    alter('groups', 'g', 'share.session.timeout.ms=5'),
  ],
  ['describes all groups', describeConfigs('groups')],
  ['describes every config of a group', describeConfigs('groups', '--entity-name', 'g', '--all')],
  ['alters a logger', alter('broker-loggers', '1', 'root=WARN')],
  [
    'describes logger levels',
    { ...describeConfigs('broker-loggers', '--entity-name', '1'), only: /^(Dynamic| root=)/ },
  ],
  ['rejects an unknown logger', alter('broker-loggers', '1', 'no.such=INFO')],
  [
    'creates a client metrics subscription',
    metrics('--alter', '--name', 'm', '--interval', '5000', '--match', 'client_id=a.*'),
  ],
  ['describes subscriptions', metrics('--describe')],
  [
    'describes a subscription as a config',
    describeConfigs('client-metrics', '--entity-name', 'm', '--all'),
  ],
  ['rejects an invalid pattern', metrics('--alter', '--name', 'm', '--match', 'client_id=(')],
  ['lists subscriptions', metrics('--list')],
  ['deletes a subscription', metrics('--delete', '--name', 'm')],
]

/** Reduces Apache Kafka's and Samsa's output to the lines that are compared. */
function selectComparedLines(step: ConfigStep, outputs: readonly string[]): string[] {
  const all = outputs.map((output) => maskOutput(step, output).split('\n'))
  const keyOf = (line: string): string => line.slice(0, line.indexOf('='))
  const statics = new Set(
    all
      .flat()
      .filter((line) => line.includes('STATIC_BROKER_CONFIG'))
      .map(keyOf),
  )
  const isCompared = (line: string): boolean =>
    step.only?.test(line) !== false && !(step.withoutStatic === true && statics.has(keyOf(line)))
  return all.map((lines) => lines.filter(isCompared).join('\n'))
}

describe('Apache Kafka’s config tools print the same for Samsa as for Apache Kafka', () => {
  let both: BothBrokers

  beforeAll(async () => {
    // On a single node, Samsa's group intervals and minimums default to less than Apache Kafka's, so set them
    // explicitly on both brokers.
    both = await BothBrokers.start([
      'group.consumer.heartbeat.interval.ms=6000',
      'group.consumer.assignment.interval.ms=500',
      'group.share.heartbeat.interval.ms=6000',
      'group.share.assignment.interval.ms=500',
      'group.share.min.session.timeout.ms=40000',
      'group.streams.heartbeat.interval.ms=6000',
      'group.streams.assignment.interval.ms=500',
      'group.streams.initial.rebalance.delay.ms=500',
    ])
    await both.each(async ({ bootstrap }) => {
      const [host = '', port] = bootstrap.split(':')
      const client = await PlainClient.open({ host, port: Number(port) })
      await client.createTopic('t', 1, { 'cleanup.policy': 'compact' })
      client.close()
    })
  })

  afterAll(() => both?.dispose())

  test.for(steps)('%s', async ([, step]) => {
    const { theirs, ours } = await both.runTool(step)
    const [expected, actual] = selectComparedLines(step, [theirs.output, ours.output])
    expect(expected).not.toBe('')
    expect(actual).toBe(expected)
    expect(ours.exitCode).toBe(theirs.exitCode)
  })
})
