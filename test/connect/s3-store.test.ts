/** The stores' conformance suite and a large segment, on a real S3 server and through a node's thread. */
import { randomBytes } from 'node:crypto'
import { S3mini } from 's3mini'
import { beforeAll, expect, test, vi } from 'vitest'
import { leaderEpoch, nodeId, offset } from '@samsa/base'
import { NodeClock, NodeRandom } from '@samsa/base/node'
import { testObjectStore } from '@samsa/object-store/conformance'
import { openSegmentStore, readStoreConfig, storePropertiesOf } from '@samsa/remote/node'
import type { SegmentStore } from '@samsa/remote/segments'
import { startPeer } from '../peers/start-peer.ts'

const doors = { clock: new NodeClock(), random: new NodeRandom() }
let store: SegmentStore
/** A client that shares no code with Samsa. */
let other: S3mini

beforeAll(async () => {
  const s3 = await startPeer('s3')
  const { accessKey: accessKeyId, secretKey: secretAccessKey, region, url } = s3
  other = new S3mini({ accessKeyId, secretAccessKey, region, endpoint: `${url}/tier` })
  await other.createBucket()
  // SeaweedFS can fail the first write to a bucket, while it creates volumes.
  await vi.waitFor(() => other.putObject('ready', 'x'), 120_000)
  const config = readStoreConfig(storePropertiesOf(`s3://tier/cluster?endpoint=${url}`))
  const env = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey }
  store = openSegmentStore(config, doors, { usesThread: true, env })
  return () => {
    store.close()
    return s3.remove()
  }
}, 300_000)

testObjectStore(() => store.objects)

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
  expect(log.equals(Buffer.from((await other.getObjectArrayBuffer(key))!))).toBe(true)
  const manifest = await store.readManifest(info)
  const bytes = await store.readLog(info, manifest, { position: 7_000_000, sizeBytes: 4_000_000 })
  expect(log.subarray(7_000_000, 11_000_000).equals(bytes)).toBe(true)
  expect(await store.listTopics()).toEqual([{ topic: 't', topicId: info.topicId }])
  await store.objects.createUpload(key)
  expect(await store.delete([info])).toEqual([])
  expect(await store.listSegments(info)).toEqual({ segments: [], others: [] })
  expect(await store.listUploads(info)).toEqual([])
})
