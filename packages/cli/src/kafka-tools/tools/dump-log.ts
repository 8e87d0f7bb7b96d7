import { stat } from 'node:fs/promises'
import { basename, extname } from 'node:path'
import { BrokerError, type Disk } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import { type DumpItem, type FileKind, openDump } from '@samsa/log/inspect'
import { CommandError } from '../../frame/command-error.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import type { ToolOptions } from '../tool-args.ts'
import type { Tool, ToolContext } from '../tool.ts'
import { formatFields, formatRecord } from './dump-log-lines.ts'

const topicsByDecoder: Readonly<Record<string, string>> = {
  'offsets-decoder': '__consumer_offsets',
  'transaction-log-decoder': '__transaction_state',
  'share-group-state-decoder': '__share_group_state',
  'cluster-metadata-decoder': '__cluster_metadata',
  'remote-log-metadata-decoder': '__remote_log_metadata',
}
const kindsByExtension: ReadonlyMap<string, FileKind> = new Map([
  ['.log', 'log'],
  ['.checkpoint', 'log'],
  ['.index', 'index'],
  ['.timeindex', 'timeindex'],
  ['.txnindex', 'txnindex'],
  ['.snapshot', 'snapshot'],
])
const NO_JAVA = 'it cannot load Java classes'

const options: ToolOptions = {
  files: { value: 'FILES', about: 'the files to print, comma-separated', isRequired: true },
  'deep-iteration': { about: 'also print the records of each batch' },
  'print-data-log': { about: 'also print the records with their keys and values' },
  'skip-record-metadata': { about: 'print only the keys and values of records' },
  ...Object.fromEntries(
    Object.entries(topicsByDecoder).map(([name, topic]) => [
      name,
      { about: `decode the records as those of ${topic}` },
    ]),
  ),
  'max-bytes': { value: 'BYTES', about: 'print only the batches that end within this size' },
  'verify-index-only': { about: 'check an index against its segment without printing it' },
  'index-sanity-check': { about: 'check only that the entries of an index increase' },
  'max-message-size': { value: 'BYTES', about: 'has no effect' },
  'key-decoder-class': { value: 'CLASS', about: 'a decoder', unsupported: NO_JAVA },
  'value-decoder-class': { value: 'CLASS', about: 'a decoder', unsupported: NO_JAVA },
}

export const dumpLogTool: Tool = {
  about: 'print the contents of segments, indexes and snapshots',
  parser: 'jopt-simple',
  options,

  async run(context) {
    const dumper = new FileDumper(context)
    for (const path of context.args.text('files')!.split(',')) await dumper.dump(path)
    return ExitCode.done
  },
}

/**
 * `openDump` decodes a segment according to the name of its directory, but kafka-dump-log according to its flags,
 * wherever the file is. So the file is presented in the directory of the topic that the flags choose.
 */
function presentIn(disk: Disk, path: string, topic: string): { disk: Disk; path: string } {
  const open: Disk['open'] = (_, mode) => disk.open(path, mode)
  const get = (_: Disk, name: keyof Disk): unknown => {
    const member: unknown = name === 'open' ? open : Reflect.get(disk, name)
    return typeof member === 'function' ? member.bind(disk) : member
  }
  return { disk: new Proxy(disk, { get }), path: `${topic}-0/${basename(path)}` }
}

class FileDumper {
  readonly #context: ToolContext
  readonly #disk = createNodeDoors().disk
  readonly #tools = createBatchTools(loadNodeAccelerators())
  /** The internal topic whose decoder was chosen. */
  readonly #topic: string | undefined

  constructor(context: ToolContext) {
    this.#context = context
    this.#topic = Object.entries(topicsByDecoder).find(([flag]) => context.args.has(flag))?.[1]
  }

  async dump(path: string): Promise<void> {
    const { print, warn } = this.#context
    print(`Dumping ${path}`)
    const kind = kindsByExtension.get(extname(path))
    if (kind === undefined) return warn(`Ignoring unknown file ${path}`)
    if (kind === 'log') return this.#dumpSegment(path)
    if (kind === 'index' || kind === 'timeindex') return this.#dumpIndex(path, kind)
    await this.#read(path, kind, false, ({ fields }) => this.#printLine(formatFields(fields)))
  }

  #printLine(line: string): Promise<void> | undefined {
    return line === '' ? undefined : this.#context.terminal.print(`${line}\n`)
  }

  /** Visits the items until `visit` returns false. Prints what is wrong with the file, and resolves with whether it is valid. */
  async #read(
    path: string,
    kind: FileKind,
    hasRecords: boolean,
    visit: (item: DumpItem) => Promise<void> | undefined | false,
  ): Promise<boolean> {
    const source =
      kind === 'log'
        ? presentIn(this.#disk, path, this.#topic ?? 'data')
        : { disk: this.#disk, path }
    const dump = await openDump(source.disk, this.#tools, source.path, kind, hasRecords)
    try {
      for (;;) {
        const { done, value } = dump.facts.next()
        if (done === true) {
          if (value !== '') this.#context.warn(`${path}, ${value}`)
          return value === ''
        }
        const visited = visit(value)
        if (visited === false) return true
        if (visited !== undefined) await visited
      }
    } finally {
      await dump.close()
    }
  }

  async #dumpSegment(path: string): Promise<void> {
    const { args, print } = this.#context
    const style = {
      hasMetadata: !args.has('skip-record-metadata'),
      hasContent: this.#topic !== undefined || args.has('print-data-log'),
      marksDeletes: this.#topic !== undefined,
    }
    const bytesMax = args.number('max-bytes') ?? Infinity
    await this.#printLine(describeSegment(basename(path)))
    let validBytes = 0
    const hasRecords = style.hasContent || args.has('deep-iteration')
    const isValid = await this.#read(path, 'log', hasRecords, ({ kind, fields }) => {
      if (kind === 'record') return this.#printLine(formatRecord(fields, style))
      if (Number(fields['position']) + Number(fields['size']) > bytesMax) return false
      validBytes += Number(fields['size'])
      return this.#printLine(formatFields(fields))
    })
    const invalidBytes = isValid ? 0 : (await stat(path)).size - validBytes
    if (invalidBytes > 0)
      print(`Found ${invalidBytes} invalid bytes at the end of ${basename(path)}`)
  }

  async #dumpIndex(path: string, kind: 'index' | 'timeindex'): Promise<void> {
    const { args, print, warn } = this.#context
    const entries: DumpItem['fields'][] = []
    const isValid = await this.#read(path, kind, false, ({ fields }) => void entries.push(fields))
    if (args.has('index-sanity-check')) {
      if (!isValid) throw new CommandError(`${path} failed the sanity check.`)
      return print(`${path} passed sanity check.`)
    }
    if (kind === 'index' && entries.length === 0) return print(`${path} is empty.`)
    if (!args.has('verify-index-only'))
      for (const fields of entries) await this.#printLine(formatFields(fields))
    const mismatches = await this.#findMismatches(path, kind, entries)
    if (mismatches.length === 0) return
    warn(`${kind === 'index' ? 'Mismatches' : 'Found timestamp mismatch'} in :${path}`)
    for (const line of mismatches) warn(line)
  }

  /** An entry names the last offset of a batch, with the batch's position or with its highest timestamp. */
  async #findMismatches(
    path: string,
    kind: 'index' | 'timeindex',
    entries: readonly DumpItem['fields'][],
  ): Promise<readonly string[]> {
    const [by, batchBy] = kind === 'index' ? ['position', 'position'] : ['offset', 'lastOffset']
    const found = new Map(entries.map((entry) => [Number(entry[by]), -1]))
    const segment = `${path.slice(0, -kind.length)}log`
    try {
      await this.#read(segment, 'log', false, ({ fields }) => {
        const timestamp = fields['CreateTime'] ?? fields['LogAppendTime']
        const key = Number(fields[batchBy])
        if (found.has(key))
          found.set(key, Number(kind === 'index' ? fields['lastOffset'] : timestamp))
        return undefined
      })
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      this.#context.warn(`${path} was not compared with its segment: ${error.message}`)
      return []
    }
    const name = kind === 'index' ? 'offset' : 'timestamp'
    return entries.flatMap((entry) => {
      const [indexed, logged] = [Number(entry[name]), found.get(Number(entry[by]))]
      return indexed === logged ? [] : `  Index ${name}: ${indexed}, log ${name}: ${logged}`
    })
  }
}

function describeSegment(name: string): string {
  if (name === 'bootstrap.checkpoint') return 'KRaft bootstrap snapshot'
  const [, offset, epoch] = /^(\d+)(?:-(\d+)\.checkpoint|\.log)$/.exec(name) ?? []
  if (offset === undefined) return ''
  if (epoch === undefined) return `Log starting offset: ${BigInt(offset)}`
  return `Snapshot end offset: ${BigInt(offset)}, epoch: ${Number(epoch)}`
}
