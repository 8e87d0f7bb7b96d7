/** Tests that a producer's second batch does not overtake the retry of its first. */
import { leaderEpoch, nodeId } from '@samsa/base'
import { CODEC_GZIP, ErrorCode } from '@samsa/protocol'
import { expect, test, vi } from 'vitest'
import { batch, tools } from './support/batches.ts'
import { fetch, produceAll, type ProducePart, seen } from './support/requests.ts'
import { TestNode } from './support/test-node.ts'

async function send(
  node: TestNode,
  baseSequence: number,
  before: readonly ProducePart[] = [],
): Promise<number> {
  using client = node.client()
  const fields = { codec: CODEC_GZIP, producerId: 7, producerEpoch: 0, baseSequence }
  const results = await produceAll(client, [
    ...before,
    ['t', 0, batch([`${baseSequence}`], fields)],
  ])
  return results.at(-1)!.errorCode
}

const rejections: Record<string, (node: TestNode) => Promise<void>> = {
  async 'the topic was unknown'(node) {
    expect(await send(node, 0)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    await node.createTopic('t')
  },
  async 'the broker was not the leader'(node) {
    await node.createTopic('t')
    node.alterTopic('t', () => ({ leader: nodeId(2), leaderEpoch: leaderEpoch(1) }))
    expect(await send(node, 0)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    node.alterTopic('t', () => ({ leader: nodeId(1), leaderEpoch: leaderEpoch(2) }))
  },
  async 'the ISR was too small'(node) {
    await node.createTopic('t')
    node.alterTopic('t', () => ({ isr: [] }))
    expect(await send(node, 0)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS)
    node.alterTopic('t', () => ({ isr: [nodeId(1)] }))
  },
  async 'its postponed validation failed'(node) {
    await node.createTopics({ a: {}, b: {}, t: {} })
    using open = vi.spyOn(tools.compression, 'open')
    open.mockImplementationOnce(() => {
      throw new RangeError('Array buffer allocation failed')
    })
    const large = ['a', 'b'].map((topic): ProducePart => [topic, 0, batch(['x'.repeat(900_000)])])
    expect(await send(node, 0, large)).toBe(ErrorCode.REQUEST_TIMED_OUT)
  },
}

test.each(Object.entries(rejections))(
  'a first batch can be retried after %s',
  async (_, reject) => {
    await using node = await TestNode.start()
    await reject(node)
    expect(await send(node, 1)).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
    expect([await send(node, 0), await send(node, 1)]).toEqual([0, 0])
    using client = node.client()
    expect(seen(await fetch(client, [['t', 0, 0]]))).toEqual(['0', '1'])
  },
)

test('after the retry, a recreated topic accepts any sequence', async () => {
  await using node = await TestNode.start()
  await rejections['the topic was unknown']!(node)
  expect(await send(node, 0)).toBe(0)
  node.deleteTopic('t')
  await node.createTopic('t')
  expect(await send(node, 1)).toBe(0)
})
