import { isoTime } from '@samsa/base'
import { tags } from './tags.ts'

export function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts)
  const length = digits(content.length, 256)
  const head = content.length < 0x80 ? [tag, ...length] : [tag, 0x80 + length.length, ...length]
  return Buffer.concat([Buffer.from(head), content])
}

export function sequence(...parts: readonly Uint8Array[]): Buffer {
  return der(tags.sequence, ...parts)
}

export function oid(dotted: string): Buffer {
  const [first = 0, second = 0, ...rest] = dotted.split('.').map(Number)
  const bytes = [first * 40 + second, ...rest].flatMap((arc) =>
    digits(arc, 128).map((digit, index, all) => (index < all.length - 1 ? digit + 0x80 : digit)),
  )
  return der(tags.oid, Buffer.from(bytes))
}

/** Encodes a time in whole seconds. Years before 2050 have two digits (RFC 5280, section 4.1.2.5). */
export function time(wallMs: number): Buffer {
  const text = isoTime(wallMs).replace(/[-:T]|\.\d+/g, '')
  return text < '2050'
    ? der(tags.utcTime, Buffer.from(text.slice(2)))
    : der(tags.generalizedTime, Buffer.from(text))
}

function digits(value: number, base: number): number[] {
  return value < base ? [value] : [...digits(Math.floor(value / base), base), value % base]
}
