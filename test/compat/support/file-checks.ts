import { dump, filesIn, type Dump } from './dump-log.ts'
import { expectSame, written, type ToolCheckContext, type ToolCheck } from './tool-check.ts'
import { recordsInBatches } from './tool-reports.ts'

/** Runs kafka-dump-log on the matching files. Throws if it reports a problem or skips a file. */
async function dumpValid(
  context: ToolCheckContext,
  partitions: RegExp,
  files: RegExp,
  ...flags: readonly string[]
): Promise<Dump> {
  const found = await filesIn(context.data, partitions, files)
  if (found.length === 0) throw new Error(`no file matches ${files} in ${partitions}`)
  const dumped = await dump(found, ...flags)
  expectSame('reported problems', dumped.problems.slice(0, 3).join('\n'), '')
  expectSame('exit code', dumped.exitCode, 0)
  const heads = dumped.lines.filter((line) => line.startsWith('Dumping '))
  expectSame('files dumped', heads.length, found.length)
  return dumped
}

/** Throws unless a single line contains all of `texts`. */
function expectLine({ lines }: Dump, ...texts: readonly string[]): void {
  if (lines.some((line) => texts.every((text) => line.includes(text)))) return
  throw new Error(`no line contains ${texts.join(' and ')}`)
}

/** Returns the kafka-dump-log checks for the files of a stopped node. */
export function checksOfFiles(context: ToolCheckContext): readonly ToolCheck[] {
  const check = (checked: string, run: () => Promise<string>): ToolCheck => ({
    tool: 'kafka-dump-log',
    checked,
    run,
  })
  const files = /\.(log|index|timeindex)$/
  return [
    ...[
      ['plain', 'none'],
      ['zstd', 'zstd'],
    ].map(([topic, codec]) =>
      check(`batches, .index and .timeindex of ${topic}`, async () => {
        const { lines } = await dumpValid(context, new RegExp(`^${topic}-0$`), files)
        const batches = lines.filter((line) => line.includes(` compresscodec: ${codec} `))
        expectSame('records in valid batches', recordsInBatches(batches), written.records)
        return `1,000,000 records in ${batches.length.toLocaleString('en')} batches`
      }),
    ),
    check('every record of verifiable, --deep-iteration', async () => {
      const { lines } = await dumpValid(context, /^verifiable-0$/, /\.log$/, '--deep-iteration')
      const records = lines.filter((line) => line.startsWith('| offset: ')).length
      expectSame('records', records, written.messages)
      return '10,000 records'
    }),
    check('.index of all topics, --index-sanity-check', async () => {
      const topics = new RegExp(`^(${written.topics.join('|')})-0$`)
      const { lines } = await dumpValid(context, topics, /\.index$/, '--index-sanity-check')
      const passed = lines.filter((line) => line.endsWith(' passed sanity check.')).length
      expectSame('indexes that passed', passed, written.topics.length)
      return `${passed} indexes`
    }),
    check('__consumer_offsets, --offsets-decoder', async () => {
      const dumped = await dumpValid(
        context,
        /^__consumer_offsets-\d+$/,
        files,
        '--offsets-decoder',
      )
      const key = `"group":"${written.group}","topic":"verifiable","partition":0}`
      expectLine(dumped, key, `"offset":${written.messages},`)
      return `${dumped.files.length} files`
    }),
    check('__cluster_metadata-0 with snapshots, --cluster-metadata-decoder', async () => {
      const all = /^\d+(-\d+)?\.(log|index|timeindex|checkpoint)$/
      const dumped = await dumpValid(
        context,
        /^__cluster_metadata-0$/,
        all,
        '--cluster-metadata-decoder',
      )
      for (const topic of written.topics) expectLine(dumped, 'TOPIC_RECORD', `"name":"${topic}"`)
      expectLine(dumped, 'KRaftVoters')
      const snapshots = dumped.files.filter((file) => file.endsWith('.checkpoint')).length
      return `${dumped.files.length} files, ${snapshots} of them snapshots`
    }),
  ]
}
