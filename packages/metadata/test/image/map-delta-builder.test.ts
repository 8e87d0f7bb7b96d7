import { expect, test } from 'vitest'
import { MapDeltaBuilder } from '../../src/delta/map-delta-builder.ts'

/** A map that remembers the most changes that it had to apply at once. */
class CountingMap {
  readonly entries: ReadonlyMap<number, number | undefined>
  readonly changesMax: number

  constructor(entries: CountingMap['entries'] = new Map(), changesMax = 0) {
    this.entries = entries
    this.changesMax = changesMax
  }

  with(changes: CountingMap['entries']): CountingMap {
    const entries = [...new Map([...this.entries, ...changes])].filter((it) => it[1] !== undefined)
    return new CountingMap(new Map(entries), Math.max(this.changesMax, changes.size))
  }
}

test('the changes of a large snapshot are applied in parts, and the last one for a key wins', () => {
  const builder = new MapDeltaBuilder<number, number, CountingMap>(new CountingMap())
  for (let key = 0; key < 10_000; key++) builder.put(key, 1)
  for (let key = 2; key < 10_000; key++) builder.remove(key)
  builder.put(1, 2)
  const { changesMax, entries } = builder.build()
  expect(Object.fromEntries(entries)).toEqual({ 0: 1, 1: 2 })
  expect(changesMax).toBeLessThan(5000)
})
