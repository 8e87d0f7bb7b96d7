import { gzipSync } from 'node:zlib'

const BLOCK_BYTES = 512
const NAME_BYTES_MAX = 100
const PREFIX_BYTES_MAX = 155
/** The fixed mtime that npm gives every file (1985-10-26T08:15:00Z), which makes the tarball reproducible. */
const NPM_MODIFIED_SECONDS = 499_162_500

export interface TarballOptions {
  /** By default, scripts are executable. */
  readonly isExecutable?: (path: string) => boolean
  /** gzip's level, by default the highest. */
  readonly level?: number
  readonly modifiedSeconds?: number
  /** Without entries for the directories, tar creates them with the user's umask. */
  readonly hasDirectories?: boolean
}

/** Builds a gzipped ustar archive with the files in one directory, as `npm pack` does. */
export function createTarball(
  directory: string,
  files: ReadonlyMap<string, string | Uint8Array>,
  options: TarballOptions = {},
): Uint8Array {
  const { isExecutable, level = 9, modifiedSeconds = NPM_MODIFIED_SECONDS } = options
  const directories = options.hasDirectories ? listDirectories(directory, files.keys()) : []
  const pieces = directories.map((path) => createHeader(path, 0o755, 0, modifiedSeconds))
  for (const [path, contents] of [...files].toSorted(([one], [other]) => (one < other ? -1 : 1))) {
    const bytes = Buffer.from(contents)
    const mode = (isExecutable?.(path) ?? bytes.toString('latin1', 0, 2) === '#!') ? 0o755 : 0o644
    pieces.push(createHeader(`${directory}/${path}`, mode, bytes.length, modifiedSeconds), bytes)
    pieces.push(Buffer.alloc((BLOCK_BYTES - (bytes.length % BLOCK_BYTES)) % BLOCK_BYTES))
  }
  pieces.push(Buffer.alloc(2 * BLOCK_BYTES))
  return gzipSync(Buffer.concat(pieces), { level })
}

/** Returns each directory with a slash at its end, after the directory that contains it. */
function listDirectories(top: string, paths: Iterable<string>): string[] {
  const all = [...paths].flatMap((path) =>
    `${top}/${path}`
      .split('/')
      .slice(0, -1)
      .map((_, index, names) => `${names.slice(0, index + 1).join('/')}/`),
  )
  return [...new Set(all)].toSorted()
}

/** Builds a ustar header block. The directory of a long path goes into the prefix field. */
function createHeader(
  path: string,
  mode: number,
  sizeBytes: number,
  modifiedSeconds: number,
): Uint8Array {
  const block = Buffer.alloc(BLOCK_BYTES)
  const octal = (value: number, at: number, digits: number): void =>
    void block.write(value.toString(8).padStart(digits, '0'), at)
  const slash =
    Buffer.byteLength(path) > NAME_BYTES_MAX ? path.lastIndexOf('/', path.length - 2) : -1
  const [prefix, name] = [path.slice(0, Math.max(slash, 0)), path.slice(slash + 1)]
  if (Buffer.byteLength(name) > NAME_BYTES_MAX || Buffer.byteLength(prefix) > PREFIX_BYTES_MAX)
    throw new RangeError(`the path ${path} is too long for a tar archive`)
  block.write(name, 0)
  block.write(prefix, 345)
  octal(mode, 100, 7)
  octal(0, 108, 7)
  octal(0, 116, 7)
  octal(sizeBytes, 124, 11)
  octal(modifiedSeconds, 136, 11)
  block.write(`        ${path.endsWith('/') ? 5 : 0}`, 148)
  block.write('ustar\u000000', 257)
  octal(
    block.reduce((sum, byte) => sum + byte, 0),
    148,
    6,
  )
  block[154] = 0
  return block
}
