import { createReadStream } from 'node:fs'
import { readFile } from 'node:fs/promises'
import type { ProducerRecord } from '@samsa/client'
import { CommandError } from '../frame/command-error.ts'
import { describeSystemError } from '../frame/system-error.ts'
import { FILE_READ_BYTES } from '../frame/terminal.ts'
import { RECORD_BYTES_MAX, recordTooLargeError } from './input-buffer.ts'
import type { CommonFields, RecordReader } from './readers.ts'
import { RecordInputError } from './record-error.ts'

/** Input is parsed in slices of this size, so that the objects of its records are garbage before the next collection. */
const SLICE_BYTES = 32_768

/** Records parsed from one slice of input. */
export interface InputBatch {
  readonly records: readonly ProducerRecord[]
  /** A label for the record at this index in error messages, such as `line 3`. */
  readonly nameOf: (index: number) => string
  /** The parse error, if invalid input follows these records. Parsing stops there. */
  readonly error?: CommandError
}

/**
 * Parses an input stream into records. The `where` argument prefixes a record's label (such as `line 3`) in error
 * messages.
 */
export async function* parseRecords(
  chunks: AsyncIterable<Uint8Array>,
  reader: RecordReader,
  where: string = '',
): AsyncGenerator<InputBatch, void> {
  let count = 0
  const batchOf = (read: (records: ProducerRecord[]) => void): InputBatch => {
    const records: ProducerRecord[] = []
    const before = count
    const nameOf = (index: number): string => where + reader.nameOf(before + index + 1)
    try {
      read(records)
      return { records, nameOf }
    } catch (error) {
      if (!(error instanceof RecordInputError)) throw error
      return { records, nameOf, error: invalidRecordError(nameOf(records.length), error) }
    } finally {
      count += records.length
    }
  }
  for await (const chunk of chunks)
    for (let at = 0; at < chunk.length; at += SLICE_BYTES) {
      const batch = batchOf((records) => reader.push(chunk.subarray(at, at + SLICE_BYTES), records))
      yield batch
      if (batch.error !== undefined) return
    }
  yield batchOf((records) => reader.end(records))
}

function invalidRecordError(name: string, error: RecordInputError): CommandError {
  return new CommandError(`${name}: ${error.message}.`, { cause: error })
}

/** Yields one record per file, with the file's contents as its value. */
export async function* filesAsValues(
  paths: readonly string[],
  common: CommonFields,
): AsyncGenerator<InputBatch, void> {
  for (const path of paths) {
    const value = await readFile(path).catch(unreadable(path))
    const nameOf = (): string => path
    if (value.length > RECORD_BYTES_MAX) {
      yield { records: [], nameOf, error: invalidRecordError(path, recordTooLargeError()) }
      return
    }
    yield { records: [{ ...common, value }], nameOf }
  }
}

/** Parses records from each file in turn. */
export async function* recordsInFiles(
  paths: readonly string[],
  newReader: () => RecordReader,
): AsyncGenerator<InputBatch, void> {
  for (const path of paths) {
    try {
      yield* parseRecords(
        createReadStream(path, { highWaterMark: FILE_READ_BYTES }),
        newReader(),
        `${path}, `,
      )
    } catch (error) {
      if (error instanceof CommandError) throw error
      unreadable(path)(error)
    }
  }
}

function unreadable(path: string): (error: unknown) => never {
  return (error) => {
    const message = `cannot read ${path}: ${describeSystemError(error, 'no such file')}.`
    throw new CommandError(message, { cause: error })
  }
}
