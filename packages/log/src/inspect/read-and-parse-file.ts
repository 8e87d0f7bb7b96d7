import { BrokerError, type Disk } from '@samsa/base'
import { LogFileFormatError } from '../errors.ts'
import { isNotFound } from '../files/small-files.ts'
import type { Finding, Remedy, Report } from './finding.ts'

/** Size limit for an index, checkpoint or snapshot that is read into memory. */
const SMALL_FILE_BYTES_MAX = 536_870_912

export interface SmallFiles {
  readonly disk: Disk
  readonly directory: string
  readonly report: Report
}

/**
 * Reads and parses a small text file. Returns undefined if it is missing or malformed; a malformed file is
 * reported. Rejects with `DiskError`.
 */
export async function readAndParseFile<Content>(
  { disk, directory, report }: SmallFiles,
  name: string,
  remedy: Remedy,
  parse: (text: string, path: string) => Content,
): Promise<Content | undefined> {
  const path = `${directory}/${name}`
  const bytes = await smallFileBytes(disk, path)
  if (bytes === undefined) return undefined
  return parseOrReport(report, { path, remedy }, () =>
    parse(Buffer.from(bytes).toString('utf8'), path),
  )
}

/** Reads a small file, or returns undefined if it is missing. Rejects with `DiskError`. */
export async function smallFileBytes(disk: Disk, path: string): Promise<Uint8Array | undefined> {
  try {
    return await disk.readFile(path, SMALL_FILE_BYTES_MAX)
  } catch (error) {
    if (isNotFound(error)) return undefined
    throw error
  }
}

/**
 * Runs a function that parses a file, and returns its result. If the file is malformed, reports the problem and
 * returns undefined.
 */
export function parseOrReport<Content>(
  report: Report,
  finding: Omit<Finding, 'position' | 'what'>,
  read: () => Content,
): Content | undefined {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    const what = error instanceof LogFileFormatError ? error.why : error.message
    report({ ...finding, position: null, what })
    return undefined
  }
}
