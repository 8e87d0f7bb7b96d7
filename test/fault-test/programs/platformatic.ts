/** Applications on two releases of `@platformatic/kafka`. They run in the test's process. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import type * as platformatic from '@platformatic/kafka'
import { cache } from '../../peers/cache.ts'
import { runProgram } from '../../peers/run-program.ts'
import type { Program, Start } from './program.ts'

type Library = typeof platformatic

const CURRENT = '2.15.0'
/** The last release with platformatic/kafka#309 and #326. Its producer is that of 2.1.0. */
const OLD = '2.2.3'

/** The old release can also get stuck at a former leader, which would hide the bug that a program is about. */
const leaderFaults = ['leader-moves', 'broker-crashes', 'rolling-restart', 'outage']

/** A short delay only makes the seeds quicker. */
const common = { clientId: 'billing', retryDelay: 100 } as const

async function load(version: string): Promise<Library> {
  const directory = await cache.install(`platformatic-kafka-${version}`, async (cwd) => {
    await writeFile(join(cwd, 'package.json'), '{ "private": true }\n')
    const flags = ['--ignore-scripts', '--no-audit', '--no-fund']
    await runProgram('npm', ['install', ...flags, `@platformatic/kafka@${version}`], { cwd })
  })
  const entry = join(directory, 'node_modules/@platformatic/kafka/dist/index.js')
  return (await import(pathToFileURL(entry).href)) as Library
}

/** After any error, a new consumer continues from the committed offsets. */
const startConsumer =
  ({ Consumer }: Library, commitsAfterWork: boolean): Start =>
  ({ brokers, processed }) => {
    const stopping = Promise.withResolvers<void>()
    let isStopped = false
    const consume = async (consumer: platformatic.Consumer): Promise<void> => {
      const stream = await consumer.consume({
        topics: ['orders'],
        mode: 'committed',
        fallbackMode: 'earliest',
        maxWaitTime: 200,
        ...(commitsAfterWork && { autocommit: false }),
      })
      for await (const message of stream) {
        // Stands for a call to another system.
        await sleep(5)
        processed(message.key)
        if (commitsAfterWork) await message.commit()
      }
    }
    const run = async (): Promise<void> => {
      const options = { ...common, bootstrapBrokers: brokers, heartbeatInterval: 300 }
      const consumer = new Consumer({ ...options, groupId: 'billing' })
      const failed = new Promise((resolve) => consumer.on('error', resolve))
      await Promise.race([consume(consumer), failed, stopping.promise]).catch(() => {})
      await Promise.resolve(consumer.close(true)).catch(() => {})
      if (!isStopped) await sleep(100).then(run)
    }
    const running = run()
    return () => {
      isStopped = true
      stopping.resolve()
      return running
    }
  }

/**
 * - `concurrent`: each record is sent at once. After a failed send, 2.15.0 still reuses sequence numbers that way.
 * - `serial`: each record waits for the previous one.
 * - `batched`: the records that have come during one send go into the next. 2.15.0 retries them all at the
 *   leader of the first record's partition, and forever.
 */
const startProducer =
  ({ Producer }: Library, sends: 'concurrent' | 'serial' | 'batched'): Start =>
  ({ brokers }) => {
    const producer = new Producer({ ...common, bootstrapBrokers: brokers, idempotent: true })
    const waiting: platformatic.MessageToProduce<Buffer, Buffer, Buffer, Buffer>[] = []
    const sendWaiting = (): Promise<unknown> =>
      producer.send({ messages: waiting.splice(0, sends === 'batched' ? Infinity : 1) })
    let last: Promise<unknown> = Promise.resolve()
    return {
      send({ key, value }) {
        waiting.push({ topic: 'invoices', key: Buffer.from(key), value: Buffer.from(value!) })
        if (sends === 'concurrent') return sendWaiting()
        if (sends === 'serial' || waiting.length === 1) last = last.then(sendWaiting, sendWaiting)
        return last
      },
      stop: () => producer.close(),
    }
  }

export const platformaticPrograms: Readonly<Record<string, Program>> = {
  'platformatic-autocommit': {
    bug: 'The default autocommit commits records when they are fetched.',
    outcomes: ['committed-early'],
    cause: /autocommit: false/,
    prepare: async (version) => ({
      input: 'orders',
      guarantee: 'at-least-once',
      start: startConsumer(await load(CURRENT), version === 'corrected'),
    }),
  },
  'platformatic-concurrent': {
    bug: 'Concurrent sends of an idempotent producer get the same sequence number.',
    outcomes: ['lost'],
    cause: /same sequence number/,
    prepare: async (version) => ({
      output: 'invoices',
      guarantee: 'at-least-once',
      start:
        version === 'faulty'
          ? startProducer(await load(OLD), 'concurrent')
          : startProducer(await load(CURRENT), 'serial'),
    }),
  },
  'platformatic-batches': {
    bug: 'A send to several partitions never ends if their leaders move apart.',
    outcomes: ['no-progress'],
    cause: /not the leader/,
    prepare: async (version) => ({
      output: 'invoices',
      guarantee: 'at-least-once',
      start: startProducer(await load(CURRENT), version === 'faulty' ? 'batched' : 'serial'),
      timeoutMs: version === 'faulty' ? 10_000 : undefined,
    }),
  },
  'platformatic-producer-state': {
    bug: 'The idempotent producer does not recover after the brokers have lost its state.',
    outcomes: ['no-progress'],
    cause: /UNKNOWN_PRODUCER_ID/,
    prepare: async (version) => ({
      output: 'invoices',
      guarantee: 'at-least-once',
      start: startProducer(await load(version === 'faulty' ? OLD : CURRENT), 'serial'),
      ...(version === 'faulty' && { timeoutMs: 10_000, skip: leaderFaults }),
    }),
  },
}
