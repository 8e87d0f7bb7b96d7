import { BatchWalker, records as recordsOf } from '@samsa/protocol'
import { newTools } from '@samsa/protocol/vectors'
import { eventually } from '../eventually.ts'
import { framed, header } from '../raw-connection.ts'
import { decodeResponse, CLOSED } from '../schema-client.ts'
import { batchOf } from './batches.ts'
import type { Input } from './input.ts'
import { outcomeOf } from './outcome.ts'

/** Property names that every JavaScript object inherits from its prototype. */
const inherited = ['__proto__', 'constructor', 'toString'] as const

const topicNames: readonly Input[] = inherited.map((name) => ({
  name: `a topic may be named ${name}`,
  sent: 'Metadata with auto topic creation',
  expected: 'NONE',
  send: (to) =>
    eventually(`topic ${name} exists`, async () => {
      const request = { topics: [{ name }], allowAutoTopicCreation: true }
      const outcome = await to.outcome('Metadata', 9, request)
      return outcome === 'NONE' ? outcome : undefined
    }),
}))

const notText: Input = {
  name: 'a topic name that is not valid UTF-8 is rejected',
  sent: 'the bytes ff fe fd',
  expected: 'INVALID_TOPIC_EXCEPTION',
  send: async (to) => {
    const bytes = Buffer.from('000000010003fffefd00', 'hex')
    const frame = await to.frame(framed(header(3, 4, 1), bytes))
    return frame === undefined ? CLOSED : outcomeOf(decodeResponse(frame, 'Metadata', 4))
  },
}

const headerNames: Input = {
  name: 'record header keys may be any string and may repeat',
  sent: inherited.concat('__proto__').join(', '),
  expected: inherited.concat('__proto__').join(', '),
  send: async (to) => {
    const target = await to.target({}, 'headers')
    const headers = inherited
      .concat('__proto__')
      .map((key) => ({ key: Buffer.from(key), value: null }))
    const record = { key: null, value: null, timestamp: Date.now(), headers }
    await to.produce(batchOf({}, [record]), { topic: target.name })
    const partitions = [{ partition: 0, partitionMaxBytes: 10_000 }]
    const request = { maxBytes: 10_000, topics: [{ topic: target.name, partitions }] }
    const response = await to.send('Fetch', 12, request)
    if (response === CLOSED) return CLOSED
    const topics = response['responses'] as { partitions: { records: string }[] }[]
    return headersIn(Buffer.from(topics[0]?.partitions[0]?.records ?? '', 'base64')).join(', ')
  },
}

function headersIn(batches: Uint8Array): string[] {
  const walker = new BatchWalker(batches)
  const keys: string[] = []
  while (walker.next()) {
    for (const { headers } of recordsOf(walker.batch, newTools().compression)) {
      keys.push(...headers.map(({ key }) => Buffer.from(key).toString()))
    }
  }
  return keys
}

export const nameInputs: readonly Input[] = [...topicNames, notText, headerNames]
