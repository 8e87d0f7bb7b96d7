import { Decimal } from '@samsa/connect/api'
import type { Cursor } from './cursor.ts'

/** How many bytes MySQL's binary DECIMAL format uses for a group of 0 to 9 digits. */
const GROUP_BYTES = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4]

/**
 * Returns a reader of MySQL's binary decimals: big-endian groups of nine digits on both sides of the point. The first
 * bit is set for a positive number, and all bits of a negative number are inverted.
 */
export function createDecimalReader(precision: number, scale: number): (cursor: Cursor) => Decimal {
  const full = (digits: number) => Array.from({ length: Math.floor(digits / 9) }, () => 9)
  const whole = precision - scale
  const groups = [whole % 9, ...full(whole), ...full(scale), scale % 9].filter((size) => size > 0)
  const length = groups.reduce((sum, digits) => sum + GROUP_BYTES[digits]!, 0)
  const fitsNumber = precision <= 15
  return (cursor) => {
    const { bytes } = cursor
    const start = cursor.skip(length)
    const mask = bytes[start]! & 0x80 ? 0 : 0xff
    let at = start
    let small = 0
    let large = 0n
    for (const digits of groups) {
      let group = 0
      for (const end = at + GROUP_BYTES[digits]!; at < end; at++)
        group = group * 256 + (bytes[at]! ^ mask ^ (at === start ? 0x80 : 0))
      if (fitsNumber) small = small * 10 ** digits + group
      else large = large * BigInt(10 ** digits) + BigInt(group)
    }
    const magnitude = fitsNumber ? BigInt(small) : large
    return new Decimal(mask === 0 ? magnitude : -magnitude, scale)
  }
}
