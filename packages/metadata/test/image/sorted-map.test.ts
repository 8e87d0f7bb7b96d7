import fc from 'fast-check'
import { expect, test } from 'vitest'
import { SortedMap } from '../../src/image/sorted-map.ts'

/**
 * Generates map keys. There are few enough that random deletions hit existing keys, yet enough to grow the map's
 * tree to three levels.
 */
const key = fc.oneof(
  fc.nat(3000).map((number) => `key-${number}`),
  fc.string({ maxLength: 3 }),
)
const changes = fc.array(fc.tuple(key, fc.option(fc.nat(), { nil: undefined })), {
  maxLength: 400,
})

const sorted = (map: ReadonlyMap<string, number>): [string, number][] =>
  [...map].sort(([a], [b]) => (a < b ? -1 : 1))

test('a sorted map has the same entries as a plain map, in ascending order', () => {
  fc.assert(
    fc.property(changes, key, (list, from) => {
      const plain = new Map<string, number>()
      for (const [name, value] of list) {
        if (value === undefined) plain.delete(name)
        else plain.set(name, value)
      }
      const map = SortedMap.empty<number>().with(list)
      expect(map.size).toBe(plain.size)
      expect([...map.entries()]).toEqual(sorted(plain))
      expect([...map.entries(from)]).toEqual(sorted(plain).filter(([name]) => name >= from))
      for (const [name] of list) expect(map.get(name)).toBe(plain.get(name))
      expect(map.get('absent')).toBeUndefined()
    }),
  )
})

test('a change leaves earlier versions unchanged', () => {
  fc.assert(
    fc.property(changes, (list) => {
      let map = SortedMap.empty<number>()
      const versions: [SortedMap<number>, [string, number][]][] = []
      for (const change of list.slice(0, 60)) {
        map = map.with([change])
        versions.push([map, [...map.entries()]])
      }
      for (const [version, entries] of versions) expect([...version.entries()]).toEqual(entries)
    }),
    { numRuns: 30 },
  )
})

test('changesSince lists exactly the keys whose values differ, in both directions', () => {
  fc.assert(
    fc.property(fc.constantFrom(0, 30, 1100, 3000), changes, (size, list) => {
      const before = SortedMap.empty<string>().with(
        Array.from({ length: size }, (_, index) => [`key-${index}`, `key-${index} old`] as const),
      )
      const after = before.with(
        list.map(([name, value]) => [name, value === undefined ? value : `${name} ${value}`]),
      )
      const expected = [...new Set(list.map(([name]) => name))]
        .sort()
        .map((name) => ({ before: before.get(name), after: after.get(name) }))
        .filter((change) => change.before !== change.after)
      expect([...after.changesSince(before)]).toEqual(expected)
      expect([...before.changesSince(after)]).toEqual(
        expected.map((change) => ({ before: change.after, after: change.before })),
      )
      expect([...after.changesSince(SortedMap.empty())]).toHaveLength(after.size)
    }),
  )
})

test('valuesWithPrefix returns the values of the keys that begin with the prefix', () => {
  const names = Array.from({ length: 2000 }, (_, index) => `key-${index}`)
  const map = SortedMap.empty<string>().with(names.map((name) => [name, name]))
  for (const prefix of ['', 'key-1', 'key-199', 'key-1999', 'key-20000', 'z'])
    expect([...map.valuesWithPrefix(prefix)]).toEqual(
      names.filter((name) => name.startsWith(prefix)).sort(),
    )
})

test('lookups stay correct while ten thousand keys are inserted and deleted', () => {
  const names = Array.from({ length: 10_000 }, (_, index) => `topic-${(index * 7919) % 10_000}`)
  let map = SortedMap.empty<string>()
  for (const name of names) map = map.set(name, name)
  expect(map.size).toBe(10_000)
  expect(names.every((name) => map.get(name) === name)).toBe(true)
  for (const [index, name] of names.entries()) {
    map = map.delete(name)
    if (index % 1000 === 0) {
      expect(names.slice(index + 1).every((left) => map.get(left) === left)).toBe(true)
    }
  }
  expect([map.size, ...map.entries()]).toEqual([0])
})

test('many changes at once have the same result as one by one', () => {
  let together = SortedMap.empty<number>()
  let oneByOne = together
  for (const [round, length] of [2000, 300, 2500, 500].entries()) {
    const list = Array.from(
      { length },
      (_, at) => [`key-${(at * 7 + round * 900) % 2300}`, at % 3 === 0 ? undefined : at] as const,
    )
    together = together.with(list)
    for (const change of list) oneByOne = oneByOne.with([change])
    expect([together.size, ...together.entries()].join()).toBe(
      [oneByOne.size, ...oneByOne.entries()].join(),
    )
    expect(list.every(([name]) => together.get(name) === oneByOne.get(name))).toBe(true)
  }
  expect(together.with(together.entries().map(([name]) => [name, undefined])).size).toBe(0)
})

test('setting an existing key replaces its value, and deleting a missing key changes nothing', () => {
  const map = SortedMap.empty<number>().set('a', 1)
  expect([...map.set('a', 2).entries()]).toEqual([['a', 2]])
  expect(map.delete('b')).toBe(map)
})

test('after many changes to ranges of keys, the map is correct and its keys can be deleted one by one', () => {
  const keyOf = (index: number): string => String(index).padStart(5, '0')
  const range = fc.record({
    from: fc.nat(5000),
    length: fc.nat(5000),
    // A deletion that skips few keys leaves tree nodes with a single entry.
    skipsEvery: fc.constantFrom(2, 40, 900, 10_000),
    isDeletion: fc.boolean(),
  })
  const check = fc.property(fc.array(range, { minLength: 1, maxLength: 4 }), (ranges) => {
    const model = new Map(Array.from({ length: 5000 }, (_, at) => [keyOf(at + 500), -1]))
    let map = SortedMap.empty<number>().with(model)
    for (const [round, { from, length, skipsEvery, isDeletion }] of ranges.entries()) {
      const keys = Array.from({ length }, (_, at) => from + at)
        .filter((index) => index % skipsEvery !== 0)
        .map(keyOf)
      map = map.with(keys.map((key) => [key, isDeletion ? undefined : round]))
      for (const key of keys) {
        if (isDeletion) model.delete(key)
        else model.set(key, round)
      }
    }
    const sorted = [...model.keys()].sort()
    expect([map.size, ...map.entries()].join()).toBe(
      [model.size, ...sorted.map((key) => [key, model.get(key)])].join(),
    )
    for (const key of sorted.toReversed()) {
      if (map.get(key) !== model.get(key)) expect.fail(`${key} has a wrong value`)
      map = map.delete(key)
    }
    expect([map.size, ...map.entries()]).toEqual([0])
  })
  fc.assert(check, { numRuns: 40 })
})

test('a key that many deletions leave alone in a deep subtree can be deleted without hiding others', () => {
  const names = Array.from({ length: 100_000 }, (_, index) => String(index).padStart(5, '0'))
  const middle = names.slice(20_000, 80_000).filter((name) => name !== '40000')
  const map = SortedMap.empty<string>()
    .with(names.map((name) => [name, name]))
    .with(middle.map((name) => [name, undefined]))
    .delete('40000')
  const kept = names.toSpliced(20_000, 60_000)
  expect(kept.filter((name) => map.get(name) !== name).length).toBe(0)
  expect(map.size).toBe(kept.length)
})
