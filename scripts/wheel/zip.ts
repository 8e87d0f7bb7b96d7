import { crc32, deflateRawSync } from 'node:zlib'
import type { TreeFile } from '../archive/build-tree.ts'

const Signature = { file: 0x04_03_4b_50, directory: 0x02_01_4b_50, end: 0x06_05_4b_50 } as const
/** Version 2.0 of the format, which introduced deflate. */
const VERSION = 20
/** Readers use the file modes only if the archive says that it was made on Unix. */
const MADE_ON_UNIX = (3 << 8) | VERSION
const UTF8_NAMES = 1 << 11
const DEFLATE = 8
/** 1 January 2020 as an MS-DOS date. A fixed date makes the archive reproducible. */
const DATE = ((2020 - 1980) << 9) | (1 << 5) | 1
const REGULAR_FILE = 0o10_0000

type Field = readonly [sizeBytes: 2 | 4, value: number]

/** Builds a ZIP archive with the files in the given order. Throws a `RangeError` if it would need ZIP64. */
export function createZip(files: ReadonlyMap<string, TreeFile>): Uint8Array {
  const entries: Uint8Array[] = []
  const directory: Uint8Array[] = []
  let position = 0
  for (const [path, { contents, isExecutable }] of files) {
    const name = Buffer.from(path)
    const deflated = deflateRawSync(contents)
    const described = encode(
      [2, VERSION],
      [2, UTF8_NAMES],
      [2, DEFLATE],
      [2, 0], // time of day
      [2, DATE],
      [4, crc32(contents)],
      [4, deflated.length],
      [4, Buffer.byteLength(contents)],
      [2, name.length],
      [2, 0], // length of the extra field
    )
    const mode = REGULAR_FILE | (isExecutable ? 0o755 : 0o644)
    const located = encode(
      [2, 0], // length of the comment
      [2, 0], // disk number
      [2, 0], // internal attributes
      [4, mode * 2 ** 16],
      [4, position],
    )
    directory.push(encode([4, Signature.directory], [2, MADE_ON_UNIX]), described, located, name)
    const entry = Buffer.concat([encode([4, Signature.file]), described, name, deflated])
    entries.push(entry)
    position += entry.length
  }
  const listing = Buffer.concat(directory)
  const end = encode(
    [4, Signature.end],
    [4, 0], // disk numbers
    [2, files.size],
    [2, files.size],
    [4, listing.length],
    [4, position],
    [2, 0], // length of the comment
  )
  return Buffer.concat([...entries, listing, end])
}

function encode(...fields: readonly Field[]): Uint8Array {
  const bytes = Buffer.alloc(fields.reduce((sum, [sizeBytes]) => sum + sizeBytes, 0))
  fields.reduce((at, [sizeBytes, value]) => bytes.writeUIntLE(value, at, sizeBytes), 0)
  return bytes
}
