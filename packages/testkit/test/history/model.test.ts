import { checkHistory, lineOf, type Operation, operationOf } from '@samsa/testkit/history'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Model, PARTITIONS, type Step } from './model.ts'

const step: fc.Arbitrary<Step> = fc.record({
  what: fc.constantFrom(
    ...(['write', 'write', 'write', 'lose', 'refuse'] as const),
    ...(['read', 'read', 'read', 'rebalance', 'commit', 'ask'] as const),
  ),
  partition: fc.nat(PARTITIONS - 1),
  isOne: fc.boolean(),
  isDone: fc.boolean(),
})
const history = fc.array(step, { maxLength: 80 }).map((steps) => Model.play(steps))

type Edit = (
  operation: Operation,
  history: readonly Operation[],
) => readonly Operation[] | undefined

const isAudit = ({ client }: Operation): boolean => client === 'auditor'

/**
 * Ways to corrupt a valid history of client operations, each of which the consistency checker must detect. Each
 * function takes one operation and returns its replacements, or undefined to leave it unchanged.
 */
const edits: Readonly<Record<string, Edit>> = {
  'a record is not given to the last reader': (operation) =>
    operation.kind === 'read' && isAudit(operation) ? [] : undefined,
  'a reader is given something else': (operation) =>
    operation.kind === 'read' ? [{ ...operation, value: 'ghost' }] : undefined,
  'a record is read one offset later': (operation) =>
    operation.kind === 'read' ? [{ ...operation, offset: operation.offset + 1 }] : undefined,
  'a record was never sent': (operation, all) =>
    operation.kind === 'send' && isRead(operation.value, all) ? [] : undefined,
  'a record that was read is rejected': (operation, all) =>
    (operation.kind === 'acknowledged' || operation.kind === 'unknown') &&
    isRead(operation.value, all)
      ? [{ ...operation, kind: 'failed' }]
      : undefined,
  'a rejected record is acknowledged': (operation) =>
    operation.kind === 'failed' ? [{ ...operation, kind: 'acknowledged', offset: 0 }] : undefined,
  'an acknowledgement has the next offset': (operation) =>
    operation.kind === 'acknowledged'
      ? [{ ...operation, offset: operation.offset + 1 }]
      : undefined,
  'the log ends early': (operation) =>
    operation.kind === 'end' && operation.offset > 0
      ? [{ ...operation, offset: operation.offset - 1 }]
      : undefined,
  'the log ends late': (operation) =>
    operation.kind === 'end' ? [{ ...operation, offset: operation.offset + 1 }] : undefined,
  'another offset is fetched': (operation) =>
    operation.kind === 'offsetFetched'
      ? [{ ...operation, offset: operation.offset! - 1 }]
      : undefined,
}

function isRead(value: string, all: readonly Operation[]): boolean {
  return all.some((operation) => operation.kind === 'read' && operation.value === value)
}

test('the history of a correct cluster has no anomalies', () => {
  fc.assert(
    fc.property(history, (operations) => {
      expect(checkHistory(operations).anomalies).toEqual([])
    }),
  )
})

test.for(Object.entries(edits))('a history has an anomaly once %s', ([, edit]) => {
  let edited = 0
  fc.assert(
    fc.property(history, fc.nat(), (operations, chosen) => {
      const places = operations.flatMap((operation, at) => {
        const instead = edit(operation, operations)
        return instead === undefined ? [] : [{ at, instead }]
      })
      const place = places[chosen % Math.max(places.length, 1)]
      if (place === undefined) return
      edited++
      const lying = operations.toSpliced(place.at, 1, ...place.instead)
      expect(checkHistory(lying).anomalies).not.toEqual([])
    }),
  )
  expect(edited).toBeGreaterThan(20)
})

test('an operation round-trips through its line format', () => {
  fc.assert(
    fc.property(history, (operations) => {
      const lines = operations.map(lineOf).join('').split('\n').slice(0, -1)
      expect(lines.map(operationOf)).toEqual(operations)
    }),
    { numRuns: 20 },
  )
})

test.for([
  ['{"kind":"read","client":"a"', /JSON/],
  ['null', /needs a kind/],
  ['{"kind":"toString"}', /needs a kind, one of send,/],
  ['{"kind":"read","client":"a","topic":"t","partition":"0"}', /read needs partition, a number/],
] as const)('a line that is not an operation is rejected: %s', ([line, reason]) => {
  expect(() => operationOf(line)).toThrow(reason)
})
