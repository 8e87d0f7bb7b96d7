import { silentLogger } from '@samsa/base'
import type { ConsumerOptions } from '@samsa/client'
import { CountingRandom, ManualClock } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { readInstanceOptions } from '../src/instances/instance-options.ts'
import { InstanceRegistry } from '../src/instances/instance-registry.ts'
import { KafkaClients } from '../src/kafka/kafka-clients.ts'
import { ClientStats } from '../src/metrics/client-stats.ts'
import { compileNamePattern } from '../src/pattern.ts'

const defaults = { commitsAutomatically: true, commitIntervalMs: 5000 }
const withKind = (kind: string): Error => expect.objectContaining({ kind })

/** Builds a registry without a network. Instances connect only when they poll. */
function setUp() {
  const clock = new ManualClock()
  const random = new CountingRandom()
  const bootstrap = [{ host: 'broker', port: 9092 }]
  const options = { clock, random, bootstrap, clientId: 'test' } as unknown as ConsumerOptions
  const kafka = {
    admin: options,
    producer: { ...options, bufferedBytesMax: 2000 },
    consumer: options,
  }
  const totals = { stats: new ClientStats('test', '', clock), bufferedBytes: 0 }
  const clients = new KafkaClients(kafka, totals, silentLogger)
  const caller = { owner: '', clients, isUsable: () => true }
  const settings = { ...defaults, namePrefix: 'p', instancesMax: 2, idleMsMax: 1000 }
  const registry = new InstanceRegistry(settings, { clock, random }, silentLogger)
  const create = (groupId: string, name: string) => {
    registry.create(groupId, { name }, caller)
    return registry.get({ owner: '', groupId, name })
  }
  return { clock, clients, registry, create, options }
}

test('an instance is identified by its group and its name', () => {
  const { create } = setUp()
  expect(create('a', 'bc')).not.toBe(create('ab', 'c'))
  expect(() => create('a', 'bc')).toThrow(withKind('conflict'))
})

test('instances are limited, and deleting one frees its slot', async () => {
  const { create, registry } = setUp()
  const first = create('g', '1')
  create('g', '__proto__')
  expect(() => create('g', '3')).toThrow(withKind('tooMany'))
  await registry.delete({ owner: '', groupId: 'g', name: '1' })
  await expect(first.assignment()).rejects.toThrow(withKind('notFound'))
  expect(create('g', '3').format).toBe('binary')
})

test('only an instance without requests for the timeout is deleted', async () => {
  const { create, registry, clock } = setUp()
  create('g', 'idle')
  const used = create('g', 'used')
  await clock.advance(750)
  await used.assignment()
  await clock.advance(500)
  expect(registry.stats.map(({ clientId }) => clientId)).toEqual(['used'])
  await clock.advance(750)
  expect(registry.stats).toEqual([])
})

test('requests run in order, and at most 32 wait', async () => {
  const instance = setUp().create('g', 'n')
  const partition = { topic: 't', partition: 0 }
  const assigned = instance.assign([partition, partition])
  const listed = Array.from({ length: 31 }, () => instance.assignment())
  await expect(instance.assignment()).rejects.toThrow(withKind('tooMany'))
  await assigned
  expect((await Promise.all(listed))[0]).toEqual([partition])
})

test('sends beyond the buffer are rejected at once', () => {
  const { sender } = setUp().clients
  sender.sendInBackground([{ topic: 't', value: '' }], 1000)
  const again = () => sender.sendInBackground([{ topic: 't', value: '' }], 1000)
  expect(again).toThrow(withKind('unavailable'))
})

test('by_duration is read as an ISO 8601 duration', () => {
  const read = (text: string) =>
    readInstanceOptions({ 'auto.offset.reset': text }, setUp().options, defaults).resetAgeMs
  expect(read('by_duration:P1DT2M0.5S')).toBe(86_520_500)
  for (const text of ['by_duration:P', 'by_duration:PT', 'by_duration:1h']) {
    expect(() => read(text)).toThrow(withKind('invalid'))
  }
})

test('a pattern matches whole names, does not backtrack, and has a size limit', () => {
  const digit = compileNamePattern('a\\d', 'p')
  expect(['a1', 'a12', 'ba1'].filter((name) => digit.matches(name))).toEqual(['a1'])
  expect(compileNamePattern('(a+)+b', 'p').matches('a'.repeat(249))).toBe(false)
  for (const pattern of ['(', '(?=a)', 'a{1000}'.repeat(3), 'a'.repeat(1001)]) {
    expect(() => compileNamePattern(pattern, 'p')).toThrow(withKind('invalid'))
  }
})
