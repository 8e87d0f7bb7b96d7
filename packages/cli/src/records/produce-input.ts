import { existsSync } from 'node:fs'
import type { ProducerHeader, ProducerRecord } from '@samsa/client'
import { CommandError } from '../frame/command-error.ts'
import type { Terminal } from '../frame/terminal.ts'
import { UsageError } from '../frame/usage-error.ts'
import { parseEscapes } from './escapes.ts'
import { FormatReader } from './format-reader.ts'
import { parseFormat } from './format.ts'
import { filesAsValues, type InputBatch, recordsInFiles, parseRecords } from './inputs.ts'
import {
  type CommonFields,
  jsonParser,
  lineParser,
  nullReader,
  DelimitedReader,
  type RecordReader,
} from './readers.ts'

const CARRIAGE_RETURN = 13

/** The options of `samsa produce` that determine how input becomes records. */
export interface InputArgs {
  readonly partition: number | 'any' | undefined
  readonly timestamp: number | bigint | undefined
  readonly key: string | undefined
  readonly header: readonly string[]
  readonly lines: boolean
  readonly format: string | undefined
  readonly delimiter: string
  readonly 'key-delimiter': string | undefined
  readonly 'empty-as-null': boolean
  readonly 'null-marker': string | undefined
}

/** Returns a generator of the input's records, without reading anything yet. Throws `UsageError`. */
export function openInput(
  topic: string | undefined,
  files: readonly string[],
  given: InputArgs,
  terminal: Terminal,
  isValueJson: boolean = false,
): AsyncGenerator<InputBatch, void> {
  const { partition, timestamp, key } = given
  // Node.js decodes arguments as UTF-8, so invalid bytes have already been replaced with U+FFFD.
  if ([key, ...given.header].some((text) => text?.includes('\uFFFD') === true)) {
    const remedy = 'For binary data, use stdin with --key-delimiter or --format.'
    throw new UsageError(`--key and --header must be valid UTF-8. ${remedy}`)
  }
  const common: CommonFields = {
    topic: topic ?? '',
    partition: partition === 'any' ? undefined : partition,
    key: key === undefined ? undefined : Buffer.from(key),
    headers: given.header.map(parseHeader),
    timestamp,
  }
  const newReader = createReaderFactory(common, given, partition === 'any')
  const missing = files.find((path) => !existsSync(path))
  if (missing !== undefined) {
    const remedy = `To send it as a value, use stdin: echo ${missing} | samsa produce ${topic ?? 'TOPIC'}`
    throw new CommandError(`file ${missing} does not exist. ${remedy}`)
  }
  if (files.length > 0 && !given.lines) return filesAsValues(files, common)
  if (files.length === 0 && given.lines) throw new UsageError('--lines requires a FILE.')
  if (files.length === 0 && terminal.isInteractive) {
    terminal.printMessage(
      `Type one record per line; press ${process.platform === 'win32' ? 'Ctrl-Z, Enter' : 'Ctrl-D'} to finish.`,
    )
  }
  const batches = given.lines
    ? recordsInFiles(files, newReader)
    : parseRecords(terminal.input(), newReader())
  // A carriage return after JSON is white space.
  const remedy = isValueJson && given.format === undefined ? undefined : crlfRemedy(given)
  return remedy === undefined ? batches : warnOfCrlf(batches, remedy, terminal)
}

/**
 * Suggests how to change the command line for input with CRLF line endings. Returns undefined unless the record
 * delimiter is a bare line feed.
 */
function crlfRemedy({ delimiter, format }: InputArgs): string | undefined {
  if (format === undefined) return /^(\\n|\n)$/.test(delimiter) ? 'add -D "\\r\\n"' : undefined
  return /%[kvs](\\n|\n)$/.test(format) ? 'end --format with \\r\\n' : undefined
}

/**
 * Warns once about a trailing carriage return. Input is sent unchanged, but the character is invisible and turns a
 * tombstone into a value.
 */
async function* warnOfCrlf(
  batches: AsyncGenerator<InputBatch, void>,
  remedy: string,
  terminal: Terminal,
): AsyncGenerator<InputBatch, void> {
  let hasWarned = false
  for await (const batch of batches) {
    const index: number = hasWarned
      ? -1
      : batch.records.findIndex(({ key, value }) => endsWithReturn(value) || endsWithReturn(key))
    if (index >= 0) {
      hasWarned = true
      terminal.printMessage(
        `samsa produce: ${batch.nameOf(index)} ends with CRLF, and its \\r is written as part of the record. For Windows line endings ${remedy}.`,
      )
    }
    yield batch
  }
}

function endsWithReturn(bytes: ProducerRecord['key']): boolean {
  return bytes?.[bytes.length - 1] === CARRIAGE_RETURN
}

function createReaderFactory(
  common: CommonFields,
  given: InputArgs,
  isAny: boolean,
): () => RecordReader {
  const { format, delimiter, 'key-delimiter': keyText, 'null-marker': marker } = given
  const end = parseEscapes(delimiter, '--delimiter')
  const keyEnd = keyText === undefined ? undefined : parseEscapes(keyText, '--key-delimiter')
  if (end.length === 0 || keyEnd?.length === 0) {
    throw new UsageError('--delimiter and --key-delimiter cannot be empty.')
  }
  const readNull = nullReader(
    given['empty-as-null'],
    marker === undefined ? undefined : Buffer.from(marker),
  )
  const isJson = format === 'json'
  const parts = format === undefined || isJson ? undefined : parseFormat(format, '--format')
  const hasTopicField =
    isJson || parts?.some((part) => part.kind === 'field' && part.field === 'topic') === true
  if (common.topic === '' && !hasTopicField) throw new UsageError('TOPIC is missing.')
  if (parts !== undefined) {
    const newReader = (): RecordReader => new FormatReader(parts, common, readNull, '--format')
    newReader()
    return newReader
  }
  const parse = isJson ? jsonParser(common, isAny) : lineParser(common, keyEnd, readNull)
  return () => new DelimitedReader(end, parse)
}

/** Parses a header: `name=value` as in kcat, or `name:value` as in rpk. A bare name gets a null value. */
function parseHeader(header: string): ProducerHeader {
  const at = header.includes('=') ? header.indexOf('=') : header.indexOf(':')
  if (at < 0 && header !== '') return { key: header, value: null }
  if (at > 0) return { key: header.slice(0, at), value: header.slice(at + 1) }
  throw new UsageError(`--header expects NAME=VALUE, got "${header}".`)
}
