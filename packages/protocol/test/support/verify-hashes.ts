import {
  groupMetadataHash,
  javaHash,
  murmur2,
  partitionForGroup,
  partitionForKey,
  shareCoordinatorKey,
  topicHash,
} from '../../src/checksum/index.ts'
import { codecOfName, KAFKA_RULES, MAGIC_0_RULES } from '../../src/compression/index.ts'
import { newTools } from './tools.ts'
import { bytesOfHex, hexOf } from './vector-json.ts'

/** Reports why one test vector failed. */
type Report = (why: string) => void

type PartitionsOf = Readonly<Record<string, number>>

/** A decompression limit that no test vector reaches. */
const OUTPUT_BYTES_MAX = 1_048_576

function expect<Value>(report: Report, what: string, actual: Value, expected: Value): void {
  if (!Object.is(actual, expected)) {
    report(`${what}: expected ${String(expected)}, got ${String(actual)}`)
  }
}

function forEach<Entry>(
  content: unknown,
  report: Report,
  check: (entry: Entry, report: Report) => void,
) {
  const entries = content as Entry[]
  if (!Array.isArray(entries) || entries.length === 0) report('there are no entries')
  for (const [at, entry] of entries.entries()) check(entry, (why) => report(`[${at}] ${why}`))
}

function verifyMurmur2(content: unknown, report: Report): void {
  type Entry = { key: string; hash: number; partition: PartitionsOf }
  forEach<Entry>(content, report, ({ key, hash, partition }, reportEntry) => {
    const bytes = bytesOfHex(key)
    expect(reportEntry, 'hash', murmur2(bytes), hash)
    for (const [count, expected] of Object.entries(partition)) {
      expect(reportEntry, `of ${count}`, partitionForKey(bytes, Number(count)), expected)
    }
  })
}

function verifyCrc32c(content: unknown, report: Report): void {
  const { checksum } = newTools()
  forEach<[string, number]>(content, report, ([hex, crc], reportEntry) => {
    const bytes = bytesOfHex(hex)
    expect(reportEntry, 'crc', checksum.crc32c(bytes, 0, bytes.length), crc)
    const half = bytes.length >> 1
    const seed = checksum.crc32c(bytes, 0, half)
    expect(reportEntry, 'crc in two parts', checksum.crc32c(bytes, half, bytes.length, seed), crc)
  })
}

function verifyJavaHash(content: unknown, report: Report): void {
  type Entry = { id: string; hash: number; partition: PartitionsOf }
  forEach<Entry>(content, report, ({ id, hash, partition }, reportEntry) => {
    expect(reportEntry, 'hash', javaHash(id), hash)
    for (const [count, expected] of Object.entries(partition)) {
      expect(reportEntry, `of ${count}`, partitionForGroup(id, Number(count)), expected)
    }
  })
}

function verifyShareCoordinatorKey(content: unknown, report: Report): void {
  type Entry = {
    groupId: string
    topicId: string
    partition: number
    key: string
    hash: number
    of50: number
  }
  forEach<Entry>(content, report, (entry, reportEntry) => {
    const key = shareCoordinatorKey(entry.groupId, entry.topicId, entry.partition)
    expect(reportEntry, 'key', key, entry.key)
    expect(reportEntry, 'hash', javaHash(key), entry.hash)
    expect(reportEntry, 'of 50', partitionForGroup(key, 50), entry.of50)
  })
}

function verifyTopicHash(content: unknown, report: Report): void {
  type Topic = { name: string; id: string; racks: string[][]; hash: string }
  const { topics, group } = content as { topics: Topic[]; group: string }
  const hashes = new Map<string, bigint>()
  for (const { name, id, racks, hash } of topics) {
    const actual = topicHash({ name, id: Buffer.from(id, 'base64url'), racks })
    expect(report, name, actual, BigInt(hash))
    hashes.set(name, actual)
  }
  expect(report, 'group', groupMetadataHash(hashes), BigInt(group))
}

function verifyCompression(content: unknown, report: Report): void {
  const { compression, checksum } = newTools()
  type Entry = {
    codec: string
    magic: number
    length: number
    crc32c: number
    plain?: string
    compressed: string
  }
  forEach<Entry>(content, report, (entry, reportEntry) => {
    const codec = codecOfName(entry.codec)
    if (codec === undefined) return reportEntry(`codec ${entry.codec} is not known`)
    const rules = entry.magic === 0 ? MAGIC_0_RULES : KAFKA_RULES
    const compressed = bytesOfHex(entry.compressed)
    const plain = compression.decompress(codec, compressed, OUTPUT_BYTES_MAX, rules)
    expect(reportEntry, 'length', plain.length, entry.length)
    expect(reportEntry, 'crc', checksum.crc32c(plain, 0, plain.length), entry.crc32c)
    if (entry.plain !== undefined) expect(reportEntry, 'plain', hexOf(plain), entry.plain)
    const again = compression.decompress(codec, compression.compress(codec, plain), plain.length)
    expect(reportEntry, 'round trip', Buffer.compare(again, plain), 0)
    return undefined
  })
}

const kinds: Readonly<Record<string, (content: unknown, report: Report) => void>> = {
  murmur2: verifyMurmur2,
  crc32c: verifyCrc32c,
  javaHash: verifyJavaHash,
  shareCoordinatorKey: verifyShareCoordinatorKey,
  topicHash: verifyTopicHash,
  compression: verifyCompression,
}

/** The kinds of test vectors in `primitives.json` that `verifyPrimitive` can check. */
export const verifiablePrimitives: readonly string[] = Object.keys(kinds)

/** Checks all entries of one kind in `primitives.json` and returns one message per failure. */
export function verifyPrimitive(kind: string, content: unknown): string[] {
  const failures: string[] = []
  const verify = kinds[kind]
  if (verify === undefined) return [`kind ${kind} is not known`]
  verify(content, (why) => failures.push(why))
  return failures
}
