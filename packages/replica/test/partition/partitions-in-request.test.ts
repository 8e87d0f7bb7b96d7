import { expect, test } from 'vitest'
import { PartitionsInRequest } from '../../src/partition/partitions-in-request.ts'

test.for([1, 16, 17, 40])(
  'a repeated one of %i partitions keeps its first position and its last entry',
  (count) => {
    const indexes = Array.from({ length: count }, (_, at) => count - at)
    for (const repeated of indexes) {
      const request = new PartitionsInRequest<string>()
      for (const index of indexes) request.add('a', index, 'first')
      request.add('b', repeated, 'other')
      request.add('a', repeated, 'last')
      const expected = indexes.map((index) => {
        const isRepeated = index === repeated
        return { index, requested: isRepeated ? 'last' : 'first', isRepeated }
      })
      expect([...request.topics]).toEqual([
        ['a', expected],
        ['b', [{ index: repeated, requested: 'other', isRepeated: false }]],
      ])
    }
  },
)
