/** Tests the parts of an instance around the state machine that need no broker. */
import type { Clock } from '@samsa/base'
import type { HttpRequest, HttpResponse } from '@samsa/service/http'
import { describe, expect, test } from 'vitest'
import { Call } from '../src/api/call.ts'
import { type ApiParts, RegistryApi } from '../src/api/registry-api.ts'
import { listResponse } from '../src/api/responses.ts'
import { schemaEndpoints } from '../src/api/schema-routes.ts'
import { subjectEndpoints } from '../src/api/subject-routes.ts'
import type { SchemaTask, TaskResult } from '../src/checks/schema-task.ts'
import { TaskResults } from '../src/checks/task-results.ts'
import { assignWriter, readRole } from '../src/store/election.ts'
import { foreign, Registry, runTask } from './support/memory-registry.ts'

function createResults(run: (task: SchemaTask) => TaskResult, taskMs = 20_000) {
  const seen = { nowMs: 0, tasks: 0 }
  const runner = {
    async run(task: SchemaTask): Promise<TaskResult> {
      seen.nowMs += taskMs
      seen.tasks++
      return run(task)
    },
    close: async () => {},
  }
  const clock = { monotonicMs: () => seen.nowMs, afterIo: (run) => void setImmediate(run) } as Clock
  return { seen, clock, results: new TaskResults(runner, clock) }
}

describe('checks', () => {
  const compare = (key: string): SchemaTask => {
    const source = { format: 'AVRO', text: '', key } as const
    return { kind: 'compare', source, writer: source, policy: 'STRICT', isReaderNew: true }
  }

  test('that are equal run once, and one over the limit ends its request and is kept for a while', async () => {
    const { results, seen } = createResults(() => ({ problem: 'slow', isOverLimit: true }))
    const request = () => results.use((run) => run([compare('a'), compare('b')]))
    await Promise.all(Array.from({ length: 300 }, () => results.use((run) => run([compare('a')]))))
    await results.use((run) => run([compare('a')]))
    expect(seen.tasks).toBe(1)
    seen.nowMs += 60_000
    await request()
    expect(seen.tasks).toBe(2)
  })

  test('do not run once their request has timed out in the queue', async () => {
    const { results, seen } = createResults(() => ({ incompatibilities: [] }))
    const requests = ['a', 'b', 'c'].map((key) => results.use((run) => run([compare(key)])))
    const [, , last] = await Promise.allSettled(requests)
    expect([seen.tasks, last]).toMatchObject([2, { reason: { kind: 'timeout' } }])
  })

  test('of one caller that fill the queue neither displace nor delay those of another', async () => {
    const order: string[] = []
    const { results, seen } = createResults(({ source: { key } }) => {
      order.push(key)
      seen.nowMs += key === 'slow' ? 3000 : 0
      return { incompatibilities: [] }
    }, 1)
    const slow = (at: number) => ({ ...compare('slow'), writer: compare(String(at)).source })
    const flood = Promise.allSettled(
      Array.from({ length: 300 }, (_, at) => results.use((run) => run([slow(at)]), 'one')),
    )
    await results.use((run) => run(['a', 'b', 'c'].map(compare)), 'other')
    expect(order).toEqual(['slow', 'a', 'b', 'c'])
    expect((await flood).at(-1)).toMatchObject({ reason: { kind: 'overloaded' } })
  })
})

test.each([
  [{}, {}, ['writer', 'follower']],
  [{ wasElected: true }, { topicId: 'other' }, ['writer', 'none']],
  [{}, { topicId: 'other' }, ['none', 'none']],
  [{}, { isDamaged: true }, ['none', 'none']],
])('members with %j and %j get the roles %j', async (one, other, expected) => {
  const usual = { host: 'h', port: 1, isEligible: true, topicId: 'own' }
  const members = [one, other].map((own) => ({ ...usual, ...own }))
  const assignments = await assignWriter(
    new Map(members.map((it, at) => [`m${at}`, Buffer.from(JSON.stringify(it))])),
  )
  const roles = members.map((it, at) => readRole(assignments.get(`m${at}`)!, `m${at}`, it.topicId))
  expect(roles.map(({ kind }) => kind)).toEqual(expected)
})

describe('a follower', () => {
  function createApi({ damage, isKafkaDown }: { damage?: string; isKafkaDown?: true } = {}) {
    const registry = new Registry()
    registry.append(
      foreign(':.eu:a', 1, 5, '"int"'),
      foreign('b', 1, 7, '"int"'),
      foreign('c', 1, 7, '"long"'),
    )
    const { state, policy } = registry
    const catchUp = async () => (isKafkaDown ? Promise.reject(new Error('Kafka is down')) : 0)
    const tryCatchUp = async () => !isKafkaDown
    const log = { state, damage, isLoaded: true, topicId: 'own', catchUp, tryCatchUp }
    const election = { role: { kind: 'follower', writer: { host: 'h', port: 1 } } }
    const peers = { send: async () => ({ status: 200, body: 'forwarded' }) }
    const { clock, results } = createResults(runTask)
    const parts = {
      store: { log, election },
      results,
      peers,
      policy,
      clock,
      timeoutMs: 0,
      bodiesBytesMax: 10,
    }
    const api = new RegistryApi(parts as unknown as ApiParts)
    const endpoints = { ...schemaEndpoints(api), ...subjectEndpoints(api) }
    const send = async (name: string, parameters: object, more: Partial<HttpRequest> = {}) => {
      const usual = {
        parameters,
        path: '/',
        query: '',
        headers: {},
        bodyText: '',
        body: { schema: '"int"' },
      }
      return api.admit(new Call({ ...usual, ...more } as HttpRequest, 'POST'), endpoints[name]!)
    }
    return { log, send, state }
  }
  const REGISTER = 'POST /subjects/{subject}/versions'

  test('without Kafka serves an ID only from the context that the request names', async () => {
    const get = (query: string) =>
      createApi({ isKafkaDown: true }).send('GET /schemas/ids/{id}', { id: '5' }, { query })
    expect(await get('subject=:.eu:a')).toMatchObject({ status: 200 })
    await expect(get('subject=a')).rejects.toThrow('Kafka is down')
  })

  test('serves no ID until the topic is loaded', async () => {
    const { log, send } = createApi({ isKafkaDown: true })
    log.isLoaded = false
    await expect(send('GET /schemas/ids/{id}', { id: '7' })).rejects.toThrow('Kafka is down')
  })

  test('without Kafka calls no schema compatible, and confirms no registration', async () => {
    const { send } = createApi({ isKafkaDown: true })
    for (const name of ['POST /compatibility/subjects/{subject}/versions', REGISTER])
      await expect(send(name, { subject: 'b' })).rejects.toThrow('Kafka is down')
  })

  test('does not serve the second schema of an ID as the latest version', async () => {
    const { send } = createApi()
    const get = (version: string) =>
      send('GET /subjects/{subject}/versions/{version}', { subject: 'c', version })
    await expect(get('latest')).rejects.toThrow('has the ID 7')
    expect(await get('1')).toMatchObject({ status: 200 })
  })

  test('confirms no registration if the topic has lost records', async () => {
    expect(await createApi().send(REGISTER, { subject: 'b' })).toMatchObject({ status: 200 })
    await expect(
      createApi({ damage: 'truncated' }).send(REGISTER, { subject: 'b' }),
    ).rejects.toThrow('truncated')
  })

  test('rejects a write that was forwarded for another topic', async () => {
    const headers = { 'x-samsa-topic-id': 'other' }
    await expect(createApi().send(REGISTER, { subject: 'b' }, { headers })).rejects.toThrow(
      'another topic',
    )
  })

  test('forwards a login only to an address that is in the topic', async () => {
    const { send, state } = createApi()
    const register = () =>
      send(REGISTER, { subject: 'new' }, { caller: { clients: { require() {} } } })
    await expect(register()).rejects.toThrow('has not written its address')
    const key = '{"keytype":"NOOP","subject":"samsa.writer.h:1","magic":0}'
    state.replay(Buffer.from(key), Buffer.from('{"writer":"h:1"}'), 3)
    expect(await register()).toMatchObject({ body: 'forwarded' })
  })

  test('counts a body until its response, and leaves room for other callers', async () => {
    const { send } = createApi()
    const register = (remoteAddress: string) =>
      send(REGISTER, { subject: 'b' }, { bodyText: '1234', remoteAddress })
    const outcomes = await Promise.allSettled(['one', 'one', 'other', 'third'].map(register))
    const rejected = { reason: { kind: 'overloaded' } }
    const accepted = { value: { status: 200 } }
    expect(outcomes).toMatchObject([accepted, rejected, accepted, rejected])
    expect(await register('one')).toMatchObject({ status: 200 })
  })
})

test('a long list is written as the client reads it', () => {
  const items = Array.from({ length: 200 }, (_, at) => String(at).repeat(500))
  const { stream }: HttpResponse = listResponse(items, (item) => item)
  const chunks: string[] = []
  let next: (() => void) | undefined
  stream!({
    write(text, onWritten) {
      chunks.push(text)
      next = onWritten
    },
    end: () => (next = undefined),
    destroy() {},
    onClose() {},
  })
  expect(chunks).toHaveLength(1)
  for (let left = items.length; left > 0; left--) next?.()
  expect([next, JSON.parse(chunks.join(''))]).toEqual([undefined, items])
})
