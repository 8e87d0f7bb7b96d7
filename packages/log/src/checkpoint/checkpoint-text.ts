import { LogFileFormatError } from '../errors.ts'

/**
 * Kafka's checkpoint files share one text format: a version line, a line with the number of entries, then one entry
 * per line. See `docs/formats/checkpoint-files.md`.
 */
const CHECKPOINT_VERSION = '0'

export function formatCheckpoint(lines: readonly string[]): Uint8Array {
  return Buffer.from([CHECKPOINT_VERSION, String(lines.length), ...lines, ''].join('\n'))
}

/**
 * Returns the entry lines of a checkpoint file. Throws `LogFileFormatError` on an unknown version or a wrong entry
 * count.
 */
export function parseCheckpoint(text: string, path: string): readonly string[] {
  const lines = text.split('\n')
  if (lines.at(-1) === '') lines.pop()
  if (lines[0] === undefined) throw new LogFileFormatError(path, 'the file is empty')
  if (lines[0] !== CHECKPOINT_VERSION) {
    throw new LogFileFormatError(path, `the version is ${JSON.stringify(lines[0])}, expected 0`)
  }
  const count = lines[1] ?? ''
  if (!/^\d{1,9}$/.test(count)) {
    throw new LogFileFormatError(
      path,
      `the second line is not an entry count: ${JSON.stringify(count)}`,
    )
  }
  const entries = lines.slice(2)
  if (entries.length !== Number(count)) {
    throw new LogFileFormatError(path, `expected ${count} entries, found ${entries.length}`)
  }
  return entries
}

/** Splits a checkpoint line into exactly `fields` fields. Throws if it has more or fewer. */
export function checkpointFields(line: string, fields: number, path: string): readonly string[] {
  const parts = line.trim().split(/\s+/)
  if (parts.length !== fields) {
    throw new LogFileFormatError(path, `malformed line ${JSON.stringify(line)}`)
  }
  return parts
}

/** Parses a checkpoint field as a non-negative integer. */
export function checkpointInteger(text: string, path: string): number {
  const value = Number(text)
  if (!/^\d{1,16}$/.test(text) || !Number.isSafeInteger(value)) {
    throw new LogFileFormatError(path, `${JSON.stringify(text)} is not a non-negative integer`)
  }
  return value
}
