import type { Frame, SocketHandlers } from '@samsa/base'
import { ErrorCode, recordsOf } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { FrameAssembly } from './support/assembling-net.ts'
import { type Cluster, inCluster } from './support/cluster.ts'
import type { TestBroker } from './support/test-broker.ts'

interface Pair extends Cluster {
  readonly leader: TestBroker
  readonly follower: TestBroker
  readonly assembly: FrameAssembly
  /** Waits until the follower has caught up, and compares the logs. */
  readonly expectSameLogs: () => Promise<void>
}

/** Runs a scenario with a caught-up follower, then checks that every frame is released and never used again. */
async function withFollower(scenario: (pair: Pair) => Promise<void>): Promise<void> {
  const assembly = new FrameAssembly()
  const run = async (cluster: Cluster): Promise<void> => {
    const [leader, follower] = [cluster.brokers[0]!, cluster.brokers[1]!]
    const expectSameLogs = async (): Promise<void> => {
      for (const [index, led] of leader.partitions.entries()) {
        const followed = follower.partitions[index]!
        await cluster.until(() => followed.log.logEndOffset === led.log.logEndOffset)
        expect(await follower.content(followed)).toEqual(await leader.content(led))
      }
    }
    leader.lead(1)
    for (const partition of leader.partitions) await leader.write(10, partition)
    follower.follow(leader, 1)
    await expectSameLogs()
    await scenario({ ...cluster, leader, follower, assembly, expectSameLogs })
    for (const partition of follower.partitions) follower.followers.unfollow(partition, () => {})
    await cluster.pass(2000)
    expect(follower.responseMemory.leasedBytes).toBe(0)
  }
  // Without synchronous writes, the disk reads a frame some time after its batches were appended.
  const logLimits = { writeNowBytesMax: 0 }
  await inCluster(2, run, { partitions: 2, logLimits, netOn: (net) => assembly.wrap(net) })
  expect(assembly.heldCount).toBe(0)
  expect(assembly.frames.filter(({ isUntouched }) => !isUntouched)).toEqual([])
}

/** Replaces the delivery of the next frame that has records. */
function interceptRecords(
  assembly: FrameAssembly,
  deliver: (frame: Frame, handlers: SocketHandlers) => void,
): void {
  const usual = assembly.deliver
  assembly.deliver = (frame, handlers) => {
    if (frame.batchChecks!.length === 0) return usual(frame, handlers)
    assembly.deliver = usual
    deliver(frame, handlers)
  }
}

test('a follower replicates from assembled frames and byte streams in any order', () =>
  withFollower(async ({ assembly, expectSameLogs, leader }) => {
    let count = 0
    assembly.hasRoom = () => count++ % 3 !== 0
    for (let round = 0; round < 6; round++) {
      await leader.writeBatch(250)
      await expectSameLogs()
    }
    expect(assembly.frames.length).toBeGreaterThan(4)
    expect(assembly.rules).toEqual([
      { kind: 'fetchResponse', apiVersion: 18, sizeBytesMax: 16 * 1024 * 1024 },
    ])
  }))

test('a response from the byte stream is held in pooled memory until its batches are written', () =>
  withFollower(async ({ assembly, expectSameLogs, follower, leader, until }) => {
    assembly.hasRoom = () => false
    const { log, responseMemory } = follower
    let heldBytes = 0
    const append = log.append.bind(log)
    log.append = (entry, done) =>
      append(entry, (outcome) => {
        heldBytes = responseMemory.leasedBytes - entry.bytes.length
        done(outcome)
      })
    await leader.writeBatch(2000)
    await expectSameLogs()
    expect(heldBytes).toBeGreaterThan(0)
    await until(() => responseMemory.leasedBytes === 0)
  }))

test.each<[string, (response: Uint8Array, handlers: SocketHandlers) => void]>([
  [
    'is cut off',
    (response, handlers) => {
      handlers.onData(response.subarray(0, -1))
      handlers.onClose(null)
    },
  ],
  ['cannot be decoded', (response, handlers) => handlers.onData(response.fill(0xff, 8))],
  [
    'has the size prefix of a gigabyte',
    (response, handlers) => handlers.onData(response.fill(0x40, 0, 1)),
  ],
])('a response from the byte stream that %s holds no pooled memory', (_, deliver) =>
  withFollower(async ({ assembly, expectSameLogs, follower, leader }) => {
    let heldBytes = -1
    interceptRecords(assembly, (frame, handlers) => {
      const response = Buffer.concat([Buffer.alloc(4), frame.bytes])
      response.writeInt32BE(frame.bytes.length)
      frame.release()
      deliver(response, handlers)
      heldBytes = follower.responseMemory.leasedBytes
    })
    await leader.write(3)
    await expectSameLogs()
    expect(heldBytes).toBe(0)
  }),
)

test('a follower does not verify the CRCs that the network thread has verified', () =>
  withFollower(async ({ assembly, follower, leader, until }) => {
    interceptRecords(assembly, (frame, handlers) => {
      const bytes = Buffer.from(frame.bytes.buffer, frame.bytes.byteOffset, frame.bytes.length)
      bytes.write('ONE', bytes.indexOf('one of many'))
      handlers.onFrame!(frame)
    })
    await leader.writeBatch(1)
    await until(() => follower.log.logEndOffset === 11)
    expect((await follower.content()).at(-1)).toContain('ONE of many')
  }))

test('a corrupt batch after verified ones is not appended', () =>
  withFollower(async ({ expectSameLogs, follower, leader, pass }) => {
    leader.service.onResponse = ({ responses }) => {
      for (const partition of responses.flatMap(({ partitions }) => partitions)) {
        const bytes = Buffer.concat(partition.records?.pieces ?? [])
        if (bytes.includes('one of many')) bytes.write('ONE', bytes.indexOf('one of many'))
        partition.records = recordsOf(bytes)
      }
    }
    await Promise.all([leader.fill(1, 1), leader.writeBatch(1)])
    await pass(3000)
    expect(follower.log.logEndOffset).toBe(11)
    leader.service.onResponse = () => {}
    await expectSameLogs()
  }))

test('a frame outlives its connection until its batches are written', () =>
  withFollower(async ({ assembly, expectSameLogs, leader }) => {
    let heldAfterClose = 0
    interceptRecords(assembly, (frame, handlers) => {
      handlers.onFrame!(frame)
      handlers.onClose(null)
      heldAfterClose = assembly.heldCount
    })
    await leader.write(3)
    await expectSameLogs()
    expect(heldAfterClose).toBe(1)
  }))

test.each<[string, (frame: Frame, handlers: SocketHandlers) => void]>([
  ['has a wrong correlation ID', ({ bytes }) => void (bytes[0] = 0x7f)],
  ['cannot be decoded', ({ bytes }) => void bytes.fill(0xff, 4)],
  ['arrives after the connection has closed', (_, handlers) => handlers.onClose(null)],
  [
    'has INVALID_FETCH_SESSION_EPOCH',
    ({ bytes }) => void (bytes[10] = ErrorCode.INVALID_FETCH_SESSION_EPOCH),
  ],
])('a frame that %s is released, and its records are fetched again', (_, harm) =>
  withFollower(async ({ assembly, expectSameLogs, leader }) => {
    interceptRecords(assembly, (frame, handlers) => {
      harm(frame, handlers)
      handlers.onFrame!(frame)
    })
    await leader.write(3)
    await expectSameLogs()
    expect(leader.service.fetches.filter(({ sessionEpoch }) => sessionEpoch === 0)).toHaveLength(2)
  }),
)

test('a ListOffsets response may arrive as a frame too', () =>
  withFollower(async ({ expectSameLogs, leader, logger }) => {
    leader.service.onResponse = ({ responses }) => {
      const partition = responses[0]?.partitions[0]
      if (partition === undefined) return
      partition.errorCode = ErrorCode.OFFSET_OUT_OF_RANGE
      leader.service.onResponse = () => {}
    }
    await leader.write(3)
    await expectSameLogs()
    expect(leader.service.fetches.filter(({ sessionEpoch }) => sessionEpoch === 0)).toHaveLength(1)
    expect(logger.lines).not.toContain('warn cannot fetch from leader')
  }))

test.each([
  ['keeps arriving is awaited', 10, 1],
  ['stops arriving is abandoned', 3, 2],
])('a slow response that %s', (_, progressCount, connectionsCount) =>
  withFollower(async ({ assembly, clock, expectSameLogs, leader, pass }) => {
    interceptRecords(assembly, (frame, handlers) => {
      for (let step = 1; step <= progressCount; step++) {
        clock.setTimer(step * 500, () => handlers.onPartialFrame!())
      }
      clock.setTimer(5200, () => void handlers.onFrame!(frame))
    })
    await leader.write(3)
    await pass(6000)
    await expectSameLogs()
    expect(assembly.rules).toHaveLength(connectionsCount)
  }),
)
