import { parseArgs } from 'node:util'
import { describeSetup, markdownTable } from '../compare/markdown.ts'
import { installOtherProgram, samsaProgram } from '../compare/samsa-program.ts'
import { parseNumberOption } from '../number-option.ts'
import { formatOperationRows, measureOperation } from './operation-rounds.ts'
import { definePartitionsOperation } from './partitions.ts'

const USAGE = `usage: pnpm bench partitions
Creates a topic on one node, writes to every partition, stops the node, starts it, writes again, kills it and starts it.
A start lasts from the launch until every partition responds to ListOffsets. The floor is a flat script that writes
seven files for each partition with one syncfs, and reads them again.
  --partitions N   number of partitions (4000)
  --rounds N       interleaved rounds (3)
  --before COMMIT  also measure this earlier commit of Samsa, or a packed .tgz file
  --apache         also measure Apache Kafka`

/** `pnpm bench partitions`: the rows of `compare-targets` for opening and closing partitions. */
export async function measurePartitions(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      partitions: { type: 'string', default: '4000' },
      rounds: { type: 'string', default: '3' },
      before: { type: 'string' },
      apache: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const count = parseNumberOption('--partitions', values.partitions, 1)
  const rounds = parseNumberOption('--rounds', values.rounds, 1)
  const [samsa, before] = await Promise.all([
    samsaProgram(),
    values.before === undefined ? undefined : installOtherProgram(values.before, '--before'),
  ])
  const brokers = { samsa, before, apache: values.apache ? ('apache' as const) : undefined }
  const { operations } = await measureOperation(definePartitionsOperation(count), brokers, {
    rounds,
  })
  process.stdout.write(
    `${markdownTable(formatOperationRows(operations))}\n\n${await describeSetup()}.\n`,
  )
}
