import { BrokerError } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import { type DumpItem, type FileKind, fileKinds, kindOfFile, openDump } from '@samsa/log/inspect'
import { factText, jsonLine } from '../node/fact-text.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag, words } from '../frame/option.ts'
import { outputOption } from '../frame/output.ts'
import { object, type JsonShape, string } from '../frame/shape.ts'
import { UsageError } from '../frame/usage-error.ts'

const jsonLines: JsonShape<unknown> = {
  ...object(
    'each line also has the fields of its batch, record or entry, named as in kafka-dump-log',
    {
      file: string("the file's path as given on the command line", '00000000000000000000.log'),
      kind: string(
        'what the line describes: batch, record (of the preceding batch) or entry',
        'batch',
      ),
    },
  ),
  isOpen: true,
}

export const dumpCommand: Command = command({
  words: {
    files: words(
      '[KIND] FILE',
      'files to read; put the file type (KIND) first if it cannot be detected from the file names',
      { completes: 'file' },
    ),
  },
  options: {
    records: flag({
      short: 'r',
      about: 'also print the records of each batch, with keys and values',
    }),
    ...outputOption,
  },
  jsonLines,
  notes: `KIND is one of:
  log          a log segment
  index, timeindex, txnindex
  snapshot     a producer state snapshot
  checkpoint   a small text file: offset checkpoints, leader-epoch-checkpoint, partition.metadata,
               meta.properties, quorum-state, .kafka_cleanshutdown
  metadata     a segment or .checkpoint snapshot of __cluster_metadata-0; passwords, keys and
               SCRAM credentials are hidden

Field names match kafka-dump-log. Files are only read, so the node may be running; the last batch of a segment may
then be incomplete. If a file is corrupt, the command prints what it can read and exits with 1.`,

  async run({ words: given, options, terminal }) {
    const isJson = options.output === 'json'
    const { kind, files } = kindAndFiles(given.files)
    const print = (text: string): Promise<void> | undefined => terminal.print(text)
    let exitCode: number = ExitCode.done
    for (const path of files) {
      if (!isJson && files.length > 1) await print(`${path}\n`)
      const show = isJson
        ? ({ kind: of, fields }: DumpItem) => jsonLine({ file: path, kind: of, ...fields })
        : factText
      const fault = await dumpOne(path, kind, options.records, (fact) => print(show(fact)))
      if (fault === '') continue
      terminal.printMessage(`samsa dump: ${fault}`)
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
  throw new UsageError(
    `Cannot detect the file type of ${path} from its name: specify KIND before it.`,
  )
}

/** Prints one file. Returns a description of what is wrong with it, or an empty string. */
async function dumpOne(
  path: string,
  kind: FileKind | undefined,
  hasRecords: boolean,
  print: (fact: DumpItem) => Promise<void> | undefined,
): Promise<string> {
  const { disk } = createNodeDoors()
  const tools = createBatchTools(loadNodeAccelerators())
  try {
    if ((await disk.status(path))?.isDirectory === true) {
      return `${path} is a directory: specify files in it, or check all of them with "samsa log verify".`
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
    // Return the error instead of throwing, so that the remaining log files are still dumped.
    if (error instanceof BrokerError && !(error instanceof UsageError)) return error.message
    throw error
  }
}
