import { expect } from 'vitest'
import { Consumer } from '@samsa/client'
import { createTopics, produce } from '../record-steps.ts'
import type { ToolCases } from '../tool-cases.ts'

/** Closing the Java consumer waits for its last fetch. */
const quick = '--command-property fetch.max.wait.ms=10'
const rate = String.raw`(?:\d+\.\d{4}|Infinity|NaN)`

export const cases: ToolCases = {
  commonArgs: '--bootstrap-server {bootstrap}',
  overrides: ['offsets.topic.num.partitions=1'],
  files: { 'consumer.properties': 'fetch.max.wait.ms=10\n' },
  masks: [
    [/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d:\d{3}/g, 'TIME'],
    [
      new RegExp(`${rate}, (\\d+), ${rate}, \\d+, \\d+, ${rate}, ${rate}$`, 'gm'),
      'RATE, $1, RATE, MS, MS, RATE, RATE',
    ],
  ],
  steps: [
    async (context) => {
      await createTopics(context, { load: 1 })
      const record = { topic: 'load', key: 'k'.repeat(24), value: 'v'.repeat(1000) }
      await produce(
        context,
        Array.from({ length: 256 }, () => record),
      )
    },
    { args: `${quick} --topic load --num-records 256 --group measured --timeout 30000` },
    async ({ client }) => {
      await using consumer = new Consumer({ ...client, groupId: 'measured' })
      expect(await consumer.committed([{ topic: 'load', partition: 0 }])).toEqual([256])
    },
    {
      args: "--include lo.d --messages 256 --hide-header --fetch-size 1000 --consumer.config {folder}/consumer.properties --date-format yy/MM/dd'T'HH",
      masks: [[/\d\d\/\d\d\/\d\dT\d\d/g, 'HOUR']],
    },
    {
      args: `${quick} --topic load --num-records 1 --from-latest --timeout 50 --socket-buffer-size 65536`,
    },
    {
      args: `${quick} --topic load --num-records 256 --show-detailed-stats --reporting-interval 600000`,
    },
    { args: '--topic load', stderr: '[messages], [num-records]' },
    { args: '--num-records 1', stderr: '[topic], [include]' },
    { args: '--topic load --num-records 1 --reporting-interval 0', stderr: 'greater than 0' },
    { args: '--topic load --num-records 1 --threads 2', stderr: 'not a recognized option' },
  ],
}
