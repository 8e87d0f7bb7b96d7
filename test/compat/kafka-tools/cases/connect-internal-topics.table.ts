import { valueOf } from '@samsa/client'
import { expect } from 'vitest'
import type { ToolCases } from '../tool-cases.ts'

const names = `offset.storage.topic=offsets
config.storage.topic=configs
status.storage.topic=states
`
const defaults = `${names}bootstrap.servers={bootstrap}\n`
const worker = `${defaults}config.providers=file
config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
offset.storage.partitions=\${file:{folder}/values:partitions}
offset.storage.replication.factor=1
config.storage.replication.factor=-1
config.storage.partitions=4
status.storage.replication.factor=1
status.storage.cleanup.policy=delete
status.storage.segment.ms=600000
`
const create = 'create --worker-config {folder}'

export const cases: ToolCases = {
  files: {
    names,
    defaults,
    worker,
    values: 'partitions=2\n',
    unnamed: 'bootstrap.servers={bootstrap}\n',
    blank: `${worker}status.storage.topic=\n`,
    wordy: `${worker}status.storage.partitions=many\n`,
  },
  steps: [
    { args: '', stderr: 'too few arguments' },
    { args: 'create', stderr: '--worker-config must be specified and non-blank' },
    { args: `${create}/none`, stderr: '/none' },
    { args: `${create}/unnamed`, stderr: 'Missing required configuration "offset.storage.topic"' },
    { args: `${create}/blank`, stderr: 'status.storage.topic' },
    { args: `${create}/wordy`, stderr: 'status.storage.partitions: Not a number of type INT' },
    { args: `${create}/names`, stderr: 'bootstrap.servers' },
    { args: `${create}/defaults`, stderr: 'InvalidReplicationFactorException' },
    { args: `${create}/worker` },
    { args: `${create}/worker` },
    async ({ admin }) => {
      const describe = async (name: string): Promise<readonly unknown[]> => {
        const { partitions } = await admin.describeTopic(name)
        const configs = valueOf((await admin.describeConfigs([{ type: 'topic', name }]))[0]!)
          .filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
          .map((entry) => `${entry.name}=${entry.value}`)
        return [partitions.length, ...configs]
      }
      expect(await Promise.all(['offsets', 'configs', 'states'].map(describe))).toEqual([
        [2, 'cleanup.policy=compact'],
        [1, 'cleanup.policy=compact'],
        [5, 'cleanup.policy=compact', 'segment.ms=600000'],
      ])
    },
  ],
}
