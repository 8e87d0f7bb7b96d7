import { Producer, valueOf } from '@samsa/client'
import { expect } from 'vitest'
import type { SetUpContext, ToolCases } from '../tool-cases.ts'

const plan = (...partitions: readonly object[]): string =>
  JSON.stringify({
    version: 1,
    partitions: partitions.map((it) => ({ topic: 'orders', partition: 0, replicas: [1], ...it })),
  })
const topics = (...names: readonly string[]): string =>
  JSON.stringify({ topics: names.map((topic) => ({ topic })) })
const withPlan = (action: string, name: string): string =>
  `--${action} --reassignment-json-file {folder}/${name}.json`
const generate = (name: string, brokers: string): string =>
  `--generate --topics-to-move-json-file {folder}/${name}.json --broker-list ${brokers}`
const atController = '--bootstrap-controller {controller}'

const directoryThrottleIs =
  (expected: string | null) =>
  async ({ admin }: SetUpContext): Promise<void> => {
    const keys = ['replica.alter.log.dirs.io.max.bytes.per.second']
    const read = async (): Promise<string | null> => {
      const [outcome] = await admin.describeConfigs([{ type: 'broker', name: '1', keys }])
      return valueOf(outcome!).find(({ source }) => source.startsWith('DYNAMIC'))?.value ?? null
    }
    await expect.poll(read, { timeout: 10_000, interval: 10 }).toBe(expected)
  }

export const cases: ToolCases = {
  commonArgs: '--bootstrap-server {bootstrap}',
  overrides: ['log.dirs={folder}/a,{folder}/b', 'replica.fetch.max.bytes=100000'],
  masks: [[/^(\tat |Caused by: )[^]*/gm, '']],
  files: {
    'topics.json': topics('orders'),
    'absent-topics.json': topics('absent'),
    'repeated-topics.json': topics('orders', 'orders'),
    'any.json': plan({}),
    'a.json': plan({ log_dirs: ['{folder}/a'] }),
    'b.json': plan({ log_dirs: ['{folder}/b'] }),
    'no-directory.json': plan({ log_dirs: ['{folder}/c'] }),
    'two-directories.json': plan({ log_dirs: ['any', 'any'] }),
    'no-broker.json': plan({ replicas: [1, 7] }),
    'no-topic.json': plan({ topic: 'absent' }),
    'no-partition.json': plan({ partition: 1 }),
    'no-replicas.json': plan({ replicas: [] }),
    'repeated-replica.json': plan({ replicas: [1, 1] }),
    'repeated.json': plan({}, {}),
    'text.json': plan({ replicas: ['1'] }),
    'empty.json': plan(),
  },
  steps: [
    async ({ admin, client, values }) => {
      await admin.createTopic({ name: 'orders', partitions: 1 })
      const producer = new Producer(client)
      const value = new Uint8Array(100_000)
      // A throttle lets the first fetch through, so the log needs several to stay in progress.
      for (let count = 0; count < 10; count++) await producer.send({ topic: 'orders', value })
      await producer.close()
      const path = `${values.get('folder')}/a`
      await admin.alterReplicaLogDirs([{ topic: 'orders', partition: 0, brokerId: 1, path }])
    },
    { args: `${withPlan('verify', 'a')} --preserve-throttles`, until: /completed successfully/ },
    { args: '--list' },
    { args: `${atController} --list`, isBare: true },
    { args: `${atController} ${withPlan('cancel', 'any')} --preserve-throttles`, isBare: true },
    { args: `${atController} ${withPlan('cancel', 'any')}`, isBare: true },
    { args: generate('topics', '1,2') },
    { args: generate('topics', '2') },
    { args: generate('topics', '1,1') },
    { args: generate('absent-topics', '1') },
    { args: generate('repeated-topics', '1') },
    { args: `${withPlan('execute', 'any')} --throttle 9223372036854775807` },
    { args: withPlan('verify', 'any') },
    { args: withPlan('cancel', 'any') },
    { args: `${withPlan('execute', 'b')} --disallow-replication-factor-change --timeout 5000` },
    { args: withPlan('verify', 'b'), until: /completed successfully/ },
    { args: `${withPlan('execute', 'b')} --replica-alter-log-dirs-throttle 1` },
    directoryThrottleIs('1'),
    { args: withPlan('execute', 'a') },
    { args: withPlan('verify', 'a') },
    { args: withPlan('verify', 'b') },
    directoryThrottleIs('1'),
    { args: withPlan('cancel', 'a') },
    directoryThrottleIs(null),
    { args: withPlan('verify', 'a'), until: /is not being moved/ },
    { args: `${withPlan('verify', 'no-broker')} --preserve-throttles` },
    { args: withPlan('verify', 'no-topic') },
    { args: withPlan('verify', 'no-partition') },
    ...[
      'no-directory',
      'two-directories',
      'no-broker',
      'no-topic',
      'no-partition',
      'no-replicas',
      'repeated-replica',
      'repeated',
      'text',
      'empty',
      'absent',
    ].map((name) => ({ args: withPlan('execute', name) })),
    { args: '--list --verify', stderr: 'Command must include exactly one action' },
    { args: '--execute', stderr: 'Missing required argument "[reassignment-json-file]"' },
    { args: '--list --throttle 1', stderr: `"[throttle]" can't be used with action "[list]"` },
    { args: '--list', isBare: true, stderr: 'Please specify either --bootstrap-server or' },
  ],
}
