import { expect, test } from 'vitest'
import { chooseAliases } from '../src/mirror/direct-plan.ts'

const [A, B, C] = ['kafka-cluster-source-A', 'kafka-cluster-target-A', 'kafka-cluster-source-B']

function choose(from: string, to: string, ...flows: [alias: string, clusterId?: string][]) {
  return chooseAliases(
    { 'from-alias': undefined, 'to-alias': undefined },
    { clusterId: from },
    { clusterId: to },
    flows.map(([alias, id]) => ({
      'source.cluster.alias': alias,
      ...(id !== undefined && { id }),
    })),
    'id',
  )
}

test("an alias is the start of the cluster's ID", () => {
  expect(choose('Mk-U3OEVBNTcwNTJENDM2Q', B)).toEqual(['MkU3OEVB', 'kafkaclu'])
})

test('clusters whose IDs begin alike get different aliases', () => {
  expect(choose(A, B)).toEqual(['kafkaclu', expect.stringMatching(/^kafkaclu\w{8}$/)])
})

test('a second source whose ID begins alike gets an alias of its own, and both keep theirs', () => {
  const [second, target] = choose(C, B, ['kafkaclu', A])
  expect(new Set([second, target]).size).toBe(2)
  expect(second).not.toBe('kafkaclu')
  expect(choose(A, B, ['kafkaclu', A], [second, C])[0]).toBe('kafkaclu')
  expect(choose(C, B, [second, C], ['named', C])[0]).toBe(second)
})

test('a mirror keeps the alias under which its offsets are stored', () => {
  expect(choose(A, B, ['named', A])).toEqual(['named', 'kafkaclu'])
  expect(choose(A, B, ['named', A], ['kafkaclu', A])[0]).toBe('kafkaclu')
  expect(choose(A, B, ['kafkaclu'])[0]).toBe('kafkaclu')
})

test('a cluster is not mirrored to itself', () => {
  expect(() => choose(A, A)).toThrow('have the same cluster ID')
})
