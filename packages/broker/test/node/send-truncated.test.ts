/** Tests with a real socket and sendfile that a log truncation does not change bytes that a consumer has yet to read. */
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import {
  createMemoryPool,
  createMetrics,
  leaderEpoch,
  offset,
  silentLogger,
  type Socket,
  uuid,
} from '@samsa/base'
import { createNodeDoors, type NodeDoors } from '@samsa/base/node'
import { defaultLogConfig, type LogRead, openPartitionLog } from '@samsa/log'
import { BatchBuilder, createChecksum, createCompression } from '@samsa/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { loadSystemCalls } from '../../src/node/accelerators.ts'

async function openFilledLog(doors: NodeDoors) {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-send-truncated-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const tools = { checksum: createChecksum(), compression: createCompression() }
  const log = await openPartitionLog({
    ...tools,
    doors,
    memory: createMemoryPool(),
    logger: silentLogger,
    metrics: createMetrics(),
    limits: { tailCacheBytesMax: 0, spanBytesMin: 1 },
    directory,
    topic: 't',
    partition: 0,
    topicId: uuid('EjRWeJCrze9-3LoJh2VDIQ'),
    config: defaultLogConfig,
  })
  onTestFinished(() => log.abandon())
  for (let index = 0; index < 3; index += 1) {
    const builder = new BatchBuilder(tools)
    builder.append({ timestamp: 1000, key: null, value: Buffer.alloc(3000, 'v') })
    const entry = { origin: 'client', leaderEpoch: leaderEpoch(0), bytes: builder.build() } as const
    await new Promise((resolve) => log.append(entry, resolve))
  }
  return { log, written: readFileSync(join(directory, 't-0', '00000000000000000000.log')) }
}

test.for([0, 1])(
  'a paused consumer receives the batches that it fetched before a truncation to offset %i',
  async (to, context) => {
    context.skip(loadSystemCalls() === undefined, 'sendfile is not available')
    const doors = createNodeDoors({ net: { loadSystemCalls } })
    const { log, written } = await openFilledLog(doors)
    const accepted = Promise.withResolvers<Socket>()
    const listener = await doors.net.listen(
      { host: '127.0.0.1', port: 0, backlog: 1 },
      accepted.resolve,
    )
    onTestFinished(() => listener.close())
    // A socket that is paused before it connects leaves all bytes in the kernel.
    const consumer = connect(listener.address).pause()
    await once(consumer, 'connect')
    const socket = await accepted.promise
    socket.start({ onData: () => {}, onEnd: () => {}, onClose: () => {} })

    const options = {
      maxBytes: 100_000,
      upTo: log.logEndOffset,
      minOneBatch: true,
      isToBeSent: true,
    }
    const read = await new Promise<LogRead>((resolve) => log.read(offset(0), options, resolve))
    const { file, position, sizeBytes } = read.span!.range
    expect(socket.sendFile(file, position, sizeBytes)).toBe(written.length)
    read.release()
    socket.end()
    await log.truncateTo(offset(to))

    expect(consumer.bytesRead).toBe(0)
    const received = await buffer(consumer)
    expect(written.filter((byte, at) => byte !== received[at]).length).toBe(0)
  },
)
