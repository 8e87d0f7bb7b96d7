/** The hashes of Debezium's PartitionRouting, so that a row stays in its partition when Samsa takes a connector over. */
import { javaHash } from '@samsa/base'
import { Decimal, logicalTypes, type Schema, type Value } from '@samsa/connect/api'
import { entriesOf, isList, timeMsOf } from '@samsa/connect/formats'

const combine = (hash: number, part: number): number => (Math.imul(hash, 31) + part) | 0

function hashLong(value: bigint): number {
  return Number(BigInt.asIntN(32, value ^ (value >> 32n)))
}

function hashDecimal({ unscaled, scale }: Decimal): number {
  const hex = (unscaled < 0n ? -unscaled : unscaled).toString(16)
  const words = hex.padStart(Math.ceil(hex.length / 8) * 8, '0').match(/.{8}/g)!
  const magnitude = words.reduce((hash, word) => combine(hash, parseInt(word, 16)), 0)
  return combine(unscaled < 0n ? -magnitude : magnitude, scale)
}

function hashFloat(value: number, isDouble: boolean): number {
  // Java hashes every NaN with the same bits.
  if (Number.isNaN(value)) return isDouble ? 0x7ff80000 : 0x7fc00000
  const bits = new Int32Array((isDouble ? Float64Array.of(value) : Float32Array.of(value)).buffer)
  return bits.reduce((hash, word) => hash ^ word)
}

/** Returns `hashCode()` of the value's Java object. That of a struct differs from JVM to JVM, and is undefined here. */
export function hashAsJava(value: Value, schema: Schema): number | undefined {
  if (value === null) return 0
  if (typeof value === 'boolean') return value ? 1231 : 1237
  if (value instanceof Decimal) return hashDecimal(value)
  if (typeof value === 'string') return javaHash(value)
  // Debezium holds bytes in a ByteBuffer, which hashes them as signed, from the last to the first.
  if (value instanceof Uint8Array)
    return value.reduceRight((hash, byte) => combine(hash, (byte << 24) >> 24), 1)
  if (typeof value === 'number' || typeof value === 'bigint') {
    if (schema.type === 'float32' || schema.type === 'float64')
      return hashFloat(Number(value), schema.type === 'float64')
    // Connect's Date, Time and Timestamp are a java.util.Date, which hashes its milliseconds.
    if (schema.name === logicalTypes.date || schema.name === logicalTypes.time)
      return hashLong(BigInt(timeMsOf(value, schema)!))
    return schema.type === 'int64' ? hashLong(BigInt(value)) : Number(value)
  }
  return hashCollection(value, schema)
}

function hashCollection(value: Value, schema: Schema): number | undefined {
  const isKnown = (hash: number | undefined): hash is number => hash !== undefined
  if (schema.type === 'array' && isList(value)) {
    const hashes = value.map((item) => hashAsJava(item, schema.items))
    return hashes.every(isKnown) ? hashes.reduce(combine, 1) : undefined
  }
  if (schema.type !== 'map') return undefined
  let sum = 0
  for (const [key, member] of entriesOf(value) ?? []) {
    const [left, right] = [hashAsJava(key, schema.keys), hashAsJava(member, schema.values)]
    if (left === undefined || right === undefined) return undefined
    sum = (sum + (left ^ right)) | 0
  }
  return sum
}

/** Debezium's `murmur` hashes a string's UTF-8, and for any other value the four bytes of `hashCode()`. */
export function hashWithMurmur(value: Value, schema: Schema): number | undefined {
  if (typeof value === 'string') return murmur(Buffer.from(value.replace(/\p{Cs}/gu, '?')))
  const hash = hashAsJava(value, schema)
  if (hash === undefined) return undefined
  const bytes = Buffer.alloc(4)
  bytes.writeInt32LE(hash)
  return murmur(bytes)
}

const SEED = 9001n
const wrap = (value: bigint): bigint => BigInt.asUintN(64, value)
const rotate = (value: bigint, bits: bigint): bigint =>
  wrap((value << bits) | (value >> (64n - bits)))

/** The top 32 bits of the 128-bit MurmurHash3 in a draft version, whose results differ from the final algorithm's. */
function murmur(bytes: Buffer): number {
  let [h1, h2] = [0x9368e53c2f6af274n ^ SEED, 0x586dcd208f7cd3fdn ^ SEED]
  let [c1, c2] = [0x87c37b91114253d5n, 0x4cf5ad432745937fn]
  for (let at = 0; at < bytes.length; at += 16) {
    const block = bytes.subarray(at, at + 16)
    const [k1, k2] =
      block.length === 16
        ? [block.readBigUInt64LE(0), block.readBigUInt64LE(8)]
        : [readTail(block.subarray(0, 8)), readTail(block.subarray(8))]
    h1 = wrap((h1 ^ (rotate(wrap(k1 * c1), 23n) * c2)) + h2)
    h2 = wrap((rotate(h2, 41n) ^ (rotate(wrap(k2 * c2), 23n) * c1)) + h1)
    h1 = wrap(h1 * 3n + 0x52dce729n)
    h2 = wrap(h2 * 3n + 0x38495ab5n)
    c1 = wrap(c1 * 5n + 0x7b7d159cn)
    c2 = wrap(c2 * 5n + 0x6bce6396n)
  }
  h2 ^= BigInt(bytes.length)
  h1 = wrap(h1 + h2)
  return Number(BigInt.asIntN(32, (avalanche(h1) + avalanche(wrap(h1 + h2))) >> 32n))
}

/** Reads up to eight bytes of an incomplete block. As in Java, each byte's sign extends into the higher ones. */
function readTail(bytes: Uint8Array): bigint {
  return bytes.reduce((word, byte, at) => word ^ (BigInt((byte << 24) >> 24) << BigInt(8 * at)), 0n)
}

function avalanche(word: bigint): bigint {
  const fold = (value: bigint): bigint => value ^ (value >> 33n)
  return fold(wrap(fold(wrap(fold(word) * 0xff51afd7ed558ccdn)) * 0xc4ceb9fe1a85ec53n))
}
