import { expect, test } from 'vitest'
import { leaderEpoch, nodeId } from '@samsa/base'
import type { Compute, ComputeTask } from '@samsa/base'
import { CODEC_ZSTD } from '@samsa/protocol'
import { batch, type BatchOptions } from './support/batches.ts'
import { turn, until } from '@samsa/testkit/by-hand'
import { fetch, produceAll, seen } from './support/requests.ts'
import { TestNode } from './support/test-node.ts'

/** Worker threads that run a task only when the test releases it. */
class HeldCompute implements Compute {
  readonly held: (() => void)[] = []
  failure: Error | undefined
  isRelief = false

  shouldOffload(): boolean {
    return this.isRelief
  }

  run<Input, Output>(task: ComputeTask<Input, Output>, input: Input): Promise<Output> {
    // Copy the task's input now, as sending it to a real worker thread would.
    const copy = structuredClone(input)
    return new Promise((resolve, reject) => {
      this.held.push(() => {
        if (this.failure !== undefined) reject(this.failure)
        else resolve(task.run(copy))
      })
    })
  }

  async release(): Promise<void> {
    this.held.shift()!()
    await turn()
  }
}

/** A batch size that is too large to be validated on the main thread. */
const LARGE = 1_500_000
const largeBatch = (text: string, more: BatchOptions = {}): Uint8Array =>
  batch([text, 'x'.repeat(LARGE)], { codec: CODEC_ZSTD, ...more })

async function start(): Promise<{ node: TestNode; compute: HeldCompute }> {
  const compute = new HeldCompute()
  const node = await TestNode.start({ computeOn: () => compute })
  await node.createTopics({ t: {}, u: {} })
  return { node, compute }
}

test('an expensive batch is validated in a worker, and no later batch overtakes it', async () => {
  const { node, compute } = await start()
  await using _node = node
  using client = node.client()
  using other = node.client()
  using third = node.client()
  const large = produceAll(client, [['t', 0, largeBatch('first')]])
  const small = produceAll(other, [['t', 0, batch(['second'])]])
  await turn()
  expect(compute.held).toHaveLength(1)
  expect(node.partition('t').log.logEndOffset).toBe(0)
  // A produce request for another partition does not wait for the large batch to be validated.
  expect((await produceAll(third, [['u', 0, batch(['a'])]]))[0]?.errorCode).toBe(0)
  await compute.release()
  expect((await large)[0]).toMatchObject({ errorCode: 0, baseOffset: 0 })
  expect((await small)[0]).toMatchObject({ errorCode: 0, baseOffset: 2 })
  expect(seen(await fetch(client, [['t', 0, 2]]))).toEqual(['second'])
})

test('when workers relieve the event loop, smaller batches go there too and keep their order', async () => {
  const { node, compute } = await start()
  await using _node = node
  using client = node.client()
  using other = node.client()
  let noise = 1
  const value = Array.from({ length: 16_384 }, () => {
    noise = Math.imul(noise, 48_271)
    return String.fromCharCode(33 + ((noise >>> 16) % 90))
  }).join('')
  compute.isRelief = true
  const first = produceAll(client, [['t', 0, batch([value], { codec: CODEC_ZSTD })]])
  await turn()
  compute.isRelief = false
  const second = produceAll(other, [['t', 0, batch([value], { codec: CODEC_ZSTD })]])
  await turn()
  expect(compute.held).toHaveLength(1)
  await compute.release()
  expect((await first)[0]).toMatchObject({ errorCode: 0, baseOffset: 0 })
  expect((await second)[0]).toMatchObject({ errorCode: 0, baseOffset: 1 })
})

test('internal appends keep their order too', async () => {
  const { node, compute } = await start()
  await using _node = node
  using client = node.client()
  const large = produceAll(client, [['t', 0, largeBatch('first')]])
  await turn()
  const internal = node.partition('t').appendLocal(batch(['second']), leaderEpoch(0))
  expect(internal.isSettled).toBe(false)
  await compute.release()
  expect((await large)[0]?.baseOffset).toBe(0)
  expect(await internal.toPromise()).toMatchObject({ errorCode: 0, baseOffset: 2 })
})

test('a batch rejected by a worker does not block the next one', async () => {
  const { node, compute } = await start()
  await using _node = node
  using client = node.client()
  using other = node.client()
  const future = { timestamp: node.clock.wallMs() + 7_200_000 }
  const bad = produceAll(client, [['t', 0, largeBatch('early', future)]])
  const good = produceAll(other, [['t', 0, batch(['fine'])]])
  await turn()
  await compute.release()
  expect((await bad)[0]).toMatchObject({ errorCode: 32, baseOffset: -1, logStartOffset: 0 })
  expect((await bad)[0]?.recordErrors.length).toBe(2)
  expect((await good)[0]).toMatchObject({ errorCode: 0, baseOffset: 0 })
})

test('a leader replaced during validation does not append the batch', async () => {
  const { node, compute } = await start()
  await using _node = node
  using client = node.client()
  const large = produceAll(client, [['t', 0, largeBatch('late')]])
  await turn()
  node.alterTopic('t', () => ({ leader: nodeId(2), leaderEpoch: leaderEpoch(1) }))
  node.alterTopic('t', () => ({ leader: nodeId(1), leaderEpoch: leaderEpoch(2) }))
  await compute.release()
  expect((await large)[0]?.errorCode).toBe(6)
  expect(node.partition('t').log.logEndOffset).toBe(0)
})

test('a full worker queue returns REQUEST_TIMED_OUT', async () => {
  const { node, compute } = await start()
  await using _node = node
  using client = node.client()
  compute.failure = new Error('the queue is full')
  const large = produceAll(client, [['t', 0, largeBatch('a')]])
  await turn()
  await compute.release()
  expect((await large)[0]?.errorCode).toBe(7)
})

test('a client that disconnects during validation still gets its batch appended, and leaks no memory', async () => {
  const { node, compute } = await start()
  await using _node = node
  const client = node.client()
  void produceAll(client, [['t', 0, largeBatch('a')]]).catch(() => {})
  await turn()
  client.hangUp()
  expect(client.heldBytes).toBeGreaterThan(0)
  await compute.release()
  await until(() => node.partition('t').log.logEndOffset === 2, 'it is appended')
  await until(() => client.heldBytes === 0, 'its frame is given back')
  expect(client.heldBytes).toBe(0)
})
