import fc from 'fast-check'
import { expect, test } from 'vitest'

import { MemoryBudget } from '../src/index.ts'

test('a reservation that fits is granted, and one that does not is rejected and not counted', () => {
  const budget = new MemoryBudget(100)
  expect(budget.tryReserve(60)).toBe(true)
  expect(budget.tryReserve(41)).toBe(false)
  expect(budget.tryReserve(40)).toBe(true)
  expect(budget.reservedBytes).toBe(100)
})

test('a request larger than the budget is granted if nothing else is reserved', () => {
  const budget = new MemoryBudget(100)
  expect(budget.tryReserve(500)).toBe(true)
  expect(budget.tryReserve(1)).toBe(false)
  budget.release(500)
  expect(budget.tryReserve(1)).toBe(true)
  expect(budget.tryReserve(500)).toBe(false)
})

test('waiters are served in FIFO order, and new requests cannot overtake them', () => {
  const budget = new MemoryBudget(100)
  const served: string[] = []
  budget.tryReserve(90)
  budget.waitFor(50, () => served.push('large'))
  budget.waitFor(6, () => served.push('small'))
  expect(budget.tryReserve(5)).toBe(false)
  budget.release(30)
  expect(served).toEqual([])
  budget.release(15)
  expect(served).toEqual(['large'])
  expect(budget.reservedBytes).toBe(95)
  budget.release(1)
  expect(served).toEqual(['large', 'small'])
  expect(budget.reservedBytes).toBe(100)
  expect(budget.waitingCount).toBe(0)
})

test('cancelling a waiter unblocks those queued after it', () => {
  const budget = new MemoryBudget(100)
  const served: string[] = []
  budget.tryReserve(90)
  const large = budget.waitFor(50, () => served.push('large'))
  budget.waitFor(5, () => served.push('small'))
  large.cancel()
  large.cancel()
  expect(served).toEqual(['small'])
  expect(budget.reservedBytes).toBe(95)
})

test('releasing more than was reserved throws', () => {
  const budget = new MemoryBudget(100)
  budget.tryReserve(10)
  expect(() => budget.release(11)).toThrow('more than is reserved')
})

test('a waiter may release and wait again inside its callback', () => {
  const budget = new MemoryBudget(10)
  const served: number[] = []
  budget.tryReserve(10)
  budget.waitFor(10, () => {
    served.push(1)
    budget.waitFor(10, () => served.push(3))
    budget.release(10)
  })
  budget.waitFor(10, () => {
    served.push(2)
    budget.release(10)
  })
  budget.release(10)
  expect(served).toEqual([1, 2, 3])
  expect(budget.reservedBytes).toBe(10)
})

test('only a single request can exceed the budget, and every request is eventually served', () => {
  fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 150 }), { maxLength: 40 }), (sizes) => {
      const budget = new MemoryBudget(100)
      const held: number[] = []
      let served = 0
      for (const bytes of sizes) {
        const take = (): void => {
          served++
          held.push(bytes)
        }
        if (budget.tryReserve(bytes)) take()
        else budget.waitFor(bytes, take)
        expect(budget.reservedBytes <= 100 || held.length === 1).toBe(true)
      }
      for (let bytes = held.shift(); bytes !== undefined; bytes = held.shift())
        budget.release(bytes)
      expect(served).toBe(sizes.length)
      expect(budget.reservedBytes).toBe(0)
    }),
  )
})
