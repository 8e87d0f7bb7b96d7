import { BrokerError } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import { type Fact, type FileKind, fileKinds, kindOfFile, openDump } from '@samsa/log/inspect'
import { factText, jsonLine } from '../fact-text.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag, words } from '../frame/option.ts'
import { outputOption } from '../frame/output.ts'
import { object, type Shape, string } from '../frame/shape.ts'
import { UsageError } from '../frame/usage-error.ts'

const jsonLines: Shape<unknown> = {
  ...object('with the fields of its kind, by the names of kafka-dump-log', {
    file: string('as it was named', '00000000000000000000.log'),
    kind: string('batch, record (of the batch before it) or entry', 'batch'),
  }),
  isOpen: true,
}

export const dumpCommand: Command = command({
  words: {
    files: words(
      '[KIND] FILE',
      'what to read; KIND before it says what the files are, where their names do not tell',
      { completes: 'file' },
    ),
  },
  options: {
    records: flag({
      short: 'r',
      about: 'the records of each batch too, with keys and values',
    }),
    ...outputOption,
  },
  jsonLines,
  notes: `KIND is one of
  log          a segment: its batches
  index, timeindex, txnindex
  snapshot     the producers of a partition
  checkpoint   the small text files: offset checkpoints, leader-epoch-checkpoint, partition.metadata,
               meta.properties, quorum-state, .kafka_cleanshutdown
  metadata     a segment of __cluster_metadata-0, or a .checkpoint of it: its records, with passwords,
               keys and SCRAM credentials hidden

Names are those of kafka-dump-log. Files are read only, also those of a node that runs: the last batch of
a segment may then be half written. Exit code 1 when a file is damaged; what can be read is printed.`,

  async run({ words: given, options, terminal }) {
    const isJson = options.output === 'json'
    const { kind, files } = kindAndFiles(given.files)
    const print = (text: string): Promise<void> | undefined => terminal.print(text)
    let exitCode: number = ExitCode.done
    for (const path of files) {
      if (!isJson && files.length > 1) await print(`${path}\n`)
      const show = isJson
        ? ({ kind: of, fields }: Fact) => jsonLine({ file: path, kind: of, ...fields })
        : factText
      const fault = await dumpOne(path, kind, options.records, (fact) => print(show(fact)))
      if (fault === '') continue
      terminal.tell(`samsa dump: ${fault}`)
      exitCode = ExitCode.failed
    }
    return exitCode
  },
})

function kindAndFiles(given: readonly string[]): {
  readonly kind: FileKind | undefined
  readonly files: readonly string[]
} {
  const kind = fileKinds.find((it) => it === given[0])
  const files = kind === undefined ? given : given.slice(1)
  if (files.length === 0) throw new UsageError('FILE is missing.')
  return { kind, files }
}

function kindOf(path: string): FileKind {
  const kind = kindOfFile(path)
  if (kind !== undefined) return kind
  throw new UsageError(`The name of ${path} does not say what it is: say KIND before it.`)
}

/** What is wrong with the file, empty when nothing is. */
async function dumpOne(
  path: string,
  kind: FileKind | undefined,
  hasRecords: boolean,
  print: (fact: Fact) => Promise<void> | undefined,
): Promise<string> {
  const { disk } = createNodeDoors()
  const tools = createBatchTools(loadNodeAccelerators())
  try {
    if ((await disk.status(path))?.isDirectory === true) {
      return `${path} is a folder: name files in it, or check all of them with samsa log verify.`
    }
    const dump = await openDump(disk, tools, path, kind ?? kindOf(path), hasRecords)
    try {
      for (;;) {
        const { done, value } = dump.facts.next()
        if (done === true) return value === '' ? '' : `${path}, ${value}`
        const printed = print(value)
        if (printed !== undefined) await printed
      }
    } finally {
      await dump.close()
    }
  } catch (error) {
    // The files behind it are told all the same.
    if (error instanceof BrokerError && !(error instanceof UsageError)) return error.message
    throw error
  }
}
