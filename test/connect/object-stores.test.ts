/** The conformance suite, a large segment and a real broker, on each packaged store and through a node's thread. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { leaderEpoch, nodeId, offset } from '@samsa/base'
import { NodeClock, NodeRandom } from '@samsa/base/node'
import { type StoreLimits, testObjectStore } from '@samsa/object-store/conformance'
import { openSegmentStore, readStoreConfig, storePropertiesOf } from '@samsa/remote/node'
import type { SegmentStore } from '@samsa/remote/segments'
import { startInProcessNode } from '../e2e/support/in-process-node.ts'
import { tieringProperties } from '../sim/support/simulated-tier.ts'
import { type Bucket, startAzureBucket, startGcsBucket, startS3Bucket } from './support/buckets.ts'

const SAMSA = fileURLToPath(new URL('../../packages/cli/bin/samsa.mjs', import.meta.url))
const doors = { clock: new NodeClock(), random: new NodeRandom() }

describe.for<[string, () => Promise<Bucket>, StoreLimits]>([
  ['SeaweedFS', () => startS3Bucket('s3'), {}],
  ['MinIO', () => startS3Bucket('minio'), { listsUploads: 'byKey' }],
  [
    'MinIO with Object Lock',
    () => startS3Bucket('minio', { hasObjectLock: true }),
    { listsUploads: 'byKey' },
  ],
  ['fake-gcs-server', startGcsBucket, { listsUploads: 'never' }],
  ['Azurite', startAzureBucket, { listsUploads: 'never' }],
])('%s', ([name, start, limits]) => {
  let bucket: Bucket
  let store: SegmentStore

  beforeAll(async () => {
    bucket = await start()
    const config = readStoreConfig(storePropertiesOf(bucket.location))
    store = openSegmentStore(config, doors, { usesThread: true, env: bucket.env })
    return () => {
      store.close()
      return bucket.remove()
    }
  }, 900_000)

  testObjectStore(() => store.objects, limits)

  test('a segment of three parts is uploaded, read and deleted with an upload that a crash left', async () => {
    const log = randomBytes(20 * 1024 * 1024)
    const startOffset = offset(0)
    const info = {
      topic: 't',
      topicId: doors.random.uuid(),
      partition: 0,
      segmentId: doors.random.uuid(),
      startOffset,
      endOffset: offset(9),
      maxTimestampMs: 1,
      brokerId: nodeId(1),
      eventTimestampMs: 2,
      leaderEpochs: [{ epoch: leaderEpoch(0), startOffset }],
    }
    await store.upload(info, {
      sizeBytes: log.length,
      offsetIndex: randomBytes(8),
      timeIndex: randomBytes(12),
      producerSnapshot: randomBytes(10),
      leaderEpochCheckpoint: Buffer.from('epochs'),
      transactionIndex: undefined,
      read: async (position, into) => void log.copy(into, 0, position),
    })
    const { key } = (await store.listSegments(info)).segments[0]!.log!
    expect(log.equals(Buffer.from(await bucket.download(key)))).toBe(true)
    const manifest = await store.readManifest(info)
    const bytes = await store.readLog(info, manifest, { position: 7_000_000, sizeBytes: 4_000_000 })
    expect(log.subarray(7_000_000, 11_000_000).equals(bytes)).toBe(true)
    expect(await store.listTopics()).toEqual([{ topic: 't', topicId: info.topicId }])
    const { usesCrc32 = false } = await store.objects.createUpload(key)
    expect(usesCrc32).toBe(name.startsWith('MinIO'))
    expect(await store.delete([info])).toEqual([])
    expect(await store.listSegments(info)).toEqual({ segments: [], others: [] })
    expect(await store.listUploads(info)).toEqual([])
  })

  test('a broker tiers a topic, reads it back, hides its secrets and deletes the objects', async () => {
    const node = await startInProcessNode([
      ...tieringProperties(1),
      ...[...storePropertiesOf(bucket.location)].map((pair) => pair.join('=')),
      ...Object.entries(bucket.keys).map((pair) => `rsm.config.storage.${pair.join('=')}`),
    ])
    onTestFinished(() => node.dispose())
    const env = {
      ...process.env,
      ...bucket.env,
      SAMSA_BOOTSTRAP_SERVERS: `${node.address.host}:${node.address.port}`,
    }
    const samsa = async (line: string, input?: string): Promise<string> => {
      const running = promisify(execFile)(process.execPath, [SAMSA, ...line.split(' ')], {
        env,
        maxBuffer: 2 ** 25,
      })
      running.child.stdin!.end(input)
      return (await running).stdout
    }
    const records = Array.from(
      { length: 1200 },
      () => `${randomBytes(7500).toString('base64')}\n`,
    ).join('')
    await samsa(
      'topic create clicks -c remote.storage.enable=true,segment.bytes=10000000,local.retention.bytes=1',
    )
    await samsa('produce clicks', records)
    await expect
      .poll(() => samsa('topic describe clicks -o json'))
      .toMatch(/"localStartOffset": [1-9]/)
    expect((await samsa('consume clicks --exit')) === records).toBe(true)
    const report = await samsa(`tier check ${bucket.location} --records`)
    expect(report).toMatch(/Checked [1-9].*no differences/)
    expect(report).not.toMatch(/failed|denied|skipped/)
    const configs = await samsa('config describe --broker 1 --all')
    for (const secret of Object.values(bucket.keys)) expect(configs).not.toContain(secret)
    await samsa('topic delete clicks')
    await expect
      .poll(async () => (await store.objects.list({ prefix: store.prefix })).objects, {
        interval: 200,
      })
      .toMatchObject([
        { key: 'cluster/samsa-brokers/1.json' },
        { key: 'cluster/samsa-cluster.json' },
      ])
  })
})
