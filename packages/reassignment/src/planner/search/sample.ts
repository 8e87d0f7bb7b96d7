/** Picks at most `count` evenly spaced items. `phase`, from 0 to 1, shifts the picks by a fraction of the spacing. */
export function sample(items: readonly number[], count: number, phase = 0): readonly number[] {
  if (items.length <= count) return items
  const picked: number[] = []
  for (let index = 0; index < count; index++) {
    picked.push(items[Math.floor(((index + phase) * items.length) / count)]!)
  }
  return picked
}

/** Hashes an index to a pseudo-random number from 0 to 1, so that the same input always gives the same proposal. */
export function scatter(index: number): number {
  const mixed = Math.imul(index + 1, 0x9e3779b1)
  return (Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b) >>> 0) / 2 ** 32
}
