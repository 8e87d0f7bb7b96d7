/** The offsets file of Apache's standalone worker: a `HashMap<byte[], byte[]>` in Java's serialization format. */
import { Buffer } from 'node:buffer'
import { messageOf, SerialQueue } from '@samsa/base'
import { SettingsError } from '@samsa/service'
import type { Log, Replay } from './log.ts'

export interface OffsetFiles {
  /** Reads a standalone worker's offsets file. Resolves with undefined if the file does not exist. */
  read(path: string): Promise<Uint8Array | undefined>
  /** Replaces the file atomically and durably. */
  replace(path: string, bytes: Uint8Array): Promise<void>
}

const hex = (text: string): Buffer => Buffer.from(text, 'hex')

/** The stream header and the class description of `java.util.HashMap`. */
const HEADER = hex(
  'aced0005737200116a6176612e7574696c2e486173684d61700507dac1c31660d103000246000a6c6f6164466163746f724900097468726573686f6c647870',
)
/** A serialized HashMap's load factor, threshold, block header and bucket count. Java recomputes the sizes. */
const SIZES = hex('3f4000000000000c770800000010')
/** In Java's serialization, the first array describes the class `byte[]`, and later ones refer to that description. */
const FIRST_ARRAY = hex('757200025b42acf317f8060854e00200007870')
const LATER_ARRAY = hex('7571007e0002')
const FIRST_ARRAY_HANDLE = 0x7e_0003
const NULL = 0x70
const REFERENCE = 0x71
const END = 0x78

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

export function encodeOffsetsFile(entries: ReadonlyMap<string, string>): Uint8Array {
  const arrays = [...entries].flat().flatMap((text, at) => {
    const bytes = Buffer.from(text)
    return [at === 0 ? FIRST_ARRAY : LATER_ARRAY, int32(bytes.length), bytes]
  })
  return Buffer.concat([HEADER, SIZES, int32(entries.size), ...arrays, Buffer.of(END)])
}

/** Decodes a standalone worker's offsets file. Throws if the file is damaged or of another kind. */
export function decodeOffsetsFile(file: Uint8Array): Map<string, string> {
  const entries = new Map<string, string>()
  if (file.length === 0) return entries
  const bytes = Buffer.from(file)
  let at = 0
  const invalid = (): Error => new Error(`it is damaged or not an offsets file (at byte ${at})`)
  const take = (length: number): Buffer => {
    if (length < 0 || at + length > bytes.length) throw invalid()
    return bytes.subarray(at, (at += length))
  }
  const expect = (wanted: Buffer): void => {
    if (!take(wanted.length).equals(wanted)) throw invalid()
  }
  const arrays: string[] = []
  const readArray = (): string | undefined => {
    if (bytes[at] === NULL) return void take(1)
    if (bytes[at] === REFERENCE) return arrays[take(5).readInt32BE(1) - FIRST_ARRAY_HANDLE]
    expect(arrays.length === 0 ? FIRST_ARRAY : LATER_ARRAY)
    arrays.push(take(take(4).readInt32BE()).toString())
    return arrays.at(-1)
  }
  expect(HEADER)
  take(SIZES.length)
  for (let left = take(4).readInt32BE(); left > 0; left--) {
    const [key, value] = [readArray(), readArray()]
    if (key !== undefined && value !== undefined) entries.set(key, value)
  }
  expect(Buffer.of(END))
  return entries
}

export function openFileLog(files: OffsetFiles, path: string, replay: Replay): Log {
  let stored = new Map<string, string>()
  let isStarted = false
  const writes = new SerialQueue()
  return {
    async start() {
      if (isStarted) return
      isStarted = true
      try {
        stored = decodeOffsetsFile((await files.read(path)) ?? new Uint8Array())
        // Rewriting the offsets file at startup shows that it is writable before a connector has produced records.
        await files.replace(path, encodeOffsetsFile(stored))
      } catch (error) {
        throw new SettingsError(
          'offset.storage.file.filename',
          `cannot use ${path}: ${messageOf(error)}`,
        )
      }
      replay([...stored].map(([key, value]) => ({ key, value, offset: 0 })))
    },
    readToEnd: () => writes.idle(),
    write(entries) {
      return writes.run(async () => {
        const next = new Map(stored)
        for (const { key, value } of entries) {
          if (value === null) next.delete(key)
          else next.set(key, value)
        }
        await files.replace(path, encodeOffsetsFile(next))
        stored = next
        replay(entries.map((entry) => ({ ...entry, offset: 0 })))
      })
    },
    close() {},
  }
}
