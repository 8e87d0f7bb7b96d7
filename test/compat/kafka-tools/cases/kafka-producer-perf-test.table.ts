import { expect } from 'vitest'
import { createTopics, readRecords } from '../record-steps.ts'
import type { Mask, ToolCases } from '../tool-cases.ts'

/** Keeps the number of decimals. */
const masks: readonly Mask[] = [
  [/\d+\.\d{6} /g, 'N.NNNNNN '],
  [/\d+\.\d{2} /g, 'N.NN '],
  [/\d+ ms/g, 'N ms'],
]
const unlimited = '--throughput -1 --reporting-interval 600000'
const few = `--topic other --num-records 5 ${unlimited}`
const seeded = `--topic seeded --num-records 30 --record-size 10 ${unlimited} --key-distribution random --record-key-range 3`

export const cases: ToolCases = {
  commonArgs: '--bootstrap-server {bootstrap}',
  overrides: ['transaction.state.log.num.partitions=1'],
  files: { 'payloads.txt': 'same;same;', 'producer.properties': 'acks=1\n' },
  masks,
  steps: [
    (context) =>
      createTopics(context, { random: 1, counted: 1, chosen: 1, other: 1, keyed: 1, seeded: 1 }),
    { args: `--topic random --num-records 500 --record-size 100 ${unlimited} --warmup-records 20` },
    {
      args: `--topic counted --num-records 3 --payload-monotonic ${unlimited} --transaction-duration-ms 1000`,
    },
    {
      args: `--topic chosen --num-records 2 --payload-file {folder}/payloads.txt --payload-delimiter ; ${unlimited} --transactional-id perf`,
    },
    async (context) => {
      const random = await readRecords(context, 'random', 500)
      expect(new Set(random).size).toBe(500)
      expect(random.filter((line) => !/^<null>\|[A-Z]{100}\|$/.test(line))).toEqual([])
      const counted = await readRecords(context, 'counted', 3)
      expect(counted).toEqual(['<null>|0|', '<null>|1|', '<null>|2|'])
      expect(await readRecords(context, 'chosen', 2)).toEqual(['<null>|same|', '<null>|same|'])
    },
    {
      args: `--topic keyed --num-records 3 --payload-monotonic ${unlimited} --key-distribution range --record-key-range 2`,
    },
    { args: seeded },
    { args: `${seeded} --random-seed 0` },
    { args: `${seeded} --random-seed -9223372036854775807` },
    async (context) => {
      expect(await readRecords(context, 'keyed', 3)).toEqual(['0|0|', '1|1|', '0|2|'])
      const lines = await readRecords(context, 'seeded', 90)
      const keys = lines.map((line) => line.split('|')[0])
      expect(new Set(keys)).toEqual(new Set(['0', '1', '2']))
      expect(lines.slice(30, 60)).toEqual(lines.slice(0, 30))
      expect(keys.slice(60)).not.toEqual(keys.slice(0, 30))
      expect(new Set(lines).size).toBe(60)
    },
    {
      args: `${few} --record-size 1 --key-distribution range`,
      stderr: '--record-key-range is required',
    },
    { args: `${few} --record-size 1 --record-key-range 2`, stderr: '--key-distribution must be' },
    {
      args: `${seeded} --record-key-range 0`,
      stderr: '--record-key-range should be greater than zero',
    },
    { args: `${seeded} --key-distribution zipf`, stderr: "invalid choice: 'zipf'" },
    {
      args: `${few} --record-size 10 --producer-props bootstrap.servers={bootstrap} linger.ms=0 --producer.config {folder}/producer.properties`,
      isBare: true,
    },
    {
      args: `--topic bad!name --num-records 2 --record-size 10 ${unlimited}`,
      stderr: 'InvalidTopicException',
    },
    { args: few, stderr: 'one of the arguments' },
    { args: `${few} --record-size 1 --payload-monotonic`, stderr: 'not allowed with argument' },
    { args: `${few} --record-size 0`, stderr: '--record-size should be greater than zero' },
    { args: `${few} --record-size 1 --warmup-records 5`, stderr: '--warmup-records' },
    { args: `${few} --record-size 1`, isBare: true, stderr: 'At least one of' },
    { args: `${few} --record-size 1 --command-property acks`, stderr: 'Invalid property: acks' },
    { args: `${few} --payload-file {folder}/missing`, stderr: 'File does not exist' },
  ],
}
