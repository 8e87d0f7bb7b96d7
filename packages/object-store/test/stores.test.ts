import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { NodeClock, NodeDisk, NodeRandom } from '@samsa/base/node'
import { crashModes, Prng, Simulation } from '@samsa/testkit'
import { listObjects, listUploads, openFolderStore, readObject, withRetries } from '../src/core.ts'
import { type SigningKeyCache, signRequest } from '../src/s3/signature.ts'
import { type BucketFault, SimulatedBucket } from '../src/simulated-bucket.ts'
import { testObjectStore } from './conformance.ts'

const ONE = Uint8Array.of(1)

describe('the simulated bucket', () => {
  testObjectStore(() => new SimulatedBucket(new Prng(1)).connect(new NodeClock()))

  test('applies a late request after it has failed, with the bytes that it had', async () => {
    const simulation = new Simulation({ seed: 1 })
    const bucket = Object.assign(new SimulatedBucket(new Prng(1)), { faults: { late: 1 } })
    const bytes = new Uint8Array(new SharedArrayBuffer(1)).fill(1)
    const store = bucket.connect(simulation.host('h').doors.clock)
    await simulation.complete(() => store.put('k', bytes).catch(() => bytes.fill(2)))
    expect(bucket.objects.size).toBe(0)
    await simulation.run()
    expect([bytes[0], bucket.objects.get('k')]).toEqual([2, ONE])
  })
})

describe('a folder', () => {
  const parent = mkdtempSync(join(tmpdir(), 'samsa-folder-store-'))
  afterAll(() => rmSync(parent, { recursive: true }))
  const open = (root = mkdtempSync(join(parent, 'root-'))) =>
    openFolderStore(root, new NodeDisk(), new NodeRandom())
  testObjectStore(open)

  test('that is missing is not created, and its objects count as neither absent nor deleted', async () => {
    const store = open(join(parent, 'unmounted'))
    const calls = [
      store.put('d/k', ONE),
      readObject(store, 'k', 1),
      store.delete(['k']),
      listObjects(store, ''),
    ]
    for (const result of await Promise.allSettled(calls))
      expect(result).toMatchObject({ reason: { code: 'STORE_REFUSED' } })
  })

  test('has no empty directories after a deletion', async () => {
    const store = open()
    await store.put('a/b/k', ONE)
    await store.delete(['a/b/k'])
    expect(readdirSync(store.location)).toEqual([])
  })

  test.for(['/k', 'a//k', 'a\\..\\k', 'k.samsa-upload-1', `${'n'.repeat(256)}/k`])(
    'rejects the key %#',
    (key) => expect(open().put(key, ONE)).rejects.toMatchObject({ code: 'STORE_REFUSED' }),
  )

  test.for(crashModes)(
    'keeps whole objects and acknowledged writes after a crash (%s)',
    async (mode) => {
      for (let seed = 1; seed <= 12; seed++) {
        const simulation = new Simulation({ seed })
        const host = simulation.host('h')
        const reopen = () => openFolderStore('/tier', host.doors.disk, host.doors.random)
        const valueOf = (version: number) => new Uint8Array(9000).fill(version)
        let acknowledged = 0
        await simulation.complete(async () => {
          await host.doors.disk.makeDirectory('/tier')
          await host.doors.disk.syncDirectory('/')
          await reopen().put('a/b/k', valueOf((acknowledged = 1)))
          const writing = async () => {
            for (const store = reopen(); ; acknowledged++)
              await store.put('a/b/k', valueOf(acknowledged + 1))
          }
          if (seed > 1) void writing()
          await new Promise<void>((resolve) => simulation.after((seed - 1) * 1.3, resolve))
          host.kill(mode)
          host.restart()
          const store = reopen()
          const bytes = Buffer.from((await readObject(store, 'a/b/k', 9000))!)
          expect([0, 1].some((more) => bytes.equals(valueOf(acknowledged + more)))).toBe(true)
          for (const upload of await listUploads(store, '')) await store.abortUpload(upload)
          expect(await host.doors.disk.list('/tier/a/b')).toEqual(['k'])
        })
      }
    },
  )
})

describe('retries', () => {
  function setUp(faults: readonly BucketFault[], callMsMax = 60_000) {
    const simulation = new Simulation({ seed: 1 })
    const { clock, random } = simulation.host('h').doors
    const bucket = new SimulatedBucket(simulation.random('bucket'))
    const timesMs: number[] = []
    bucket.onRequest = () => faults[timesMs.push(simulation.nowMs) - 1]
    const store = withRetries(bucket.connect(clock), { clock, random, callMsMax })
    return { simulation, bucket, store, timesMs }
  }

  test.for([
    [['drop', 'loseResponse', 'late'], 4, undefined],
    [['drop', 'drop', 'drop', 'throttle'], 4, 'STORE_THROTTLED'],
    [['refuse'], 1, 'STORE_REFUSED'],
  ] as const)(
    'after %j, there are %i attempts and the error is %s',
    async ([faults, count, code]) => {
      const { simulation, store, timesMs } = setUp(faults)
      const error = await simulation.complete(() =>
        store.put('k', ONE).catch((one: unknown) => one),
      )
      expect((error as { code: string } | undefined)?.code).toBe(code)
      expect(timesMs).toHaveLength(count)
      expect(timesMs.at(-1)! - timesMs[0]!).toBeGreaterThanOrEqual(count > 1 ? 560 : 0)
    },
  )

  test('a throttled request pauses the others', async () => {
    const { simulation, store, timesMs } = setUp(['throttle'])
    await simulation.complete(async () => {
      const first = store.put('a', ONE)
      await new Promise<void>((resolve) => simulation.after(10, resolve))
      await Promise.all([first, store.put('b', ONE)])
    })
    expect(Math.min(...timesMs.slice(1))).toBeGreaterThanOrEqual(400)
  })

  test('keys that a deletion missed are tried again, and reported if they remain', async () => {
    const { simulation, bucket, store } = setUp(Array<BucketFault>(4).fill('partialDelete'))
    const keys = Array.from({ length: 200 }, (_, index) => `k${index}`)
    for (const key of keys) bucket.objects.set(key, ONE)
    const failures = await simulation.complete(() => store.delete(keys))
    expect(failures.map(({ key }) => key)).toEqual([...bucket.objects.keys()])
    expect(failures.length).toBeGreaterThan(0)
    expect(failures.length).toBeLessThan(40)
  })

  test('a slow call ends at its time limit, when it is cancelled, and when the store closes', async () => {
    const { simulation, bucket, store } = setUp([], 1000)
    bucket.delayMs = [9000, 9000]
    const codeOf = (signal?: AbortSignal) =>
      store.check(signal).catch(({ code }: { code: string }) => code)
    const codes = await simulation.complete(async () => {
      const controller = new AbortController()
      simulation.after(5, () => controller.abort())
      const early = [await codeOf(controller.signal), await codeOf()]
      simulation.after(5, () => store.close())
      return [...early, await codeOf()]
    })
    expect(codes).toEqual(['STORE_CANCELLED', 'STORE_UNAVAILABLE', 'STORE_CANCELLED'])
    expect(simulation.nowMs).toBeLessThan(1100)
  })
})

test("the signature is that of the GET example in S3's documentation", () => {
  // https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
  const bodyHash = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855'
  const url = 'https://examplebucket.s3.amazonaws.com/test.txt'
  const signed = signRequest(
    {
      method: 'GET',
      url,
      headers: { range: 'bytes=0-9', 'x-amz-content-sha256': bodyHash },
      bodyHash,
    },
    {
      accessKeyId: 'AKIAIOSFODNN7EXAMPLE',
      secretAccessKey: 'wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY',
    },
    { region: 'us-east-1', service: 's3', timeMs: Date.UTC(2013, 4, 24) },
  )
  expect(signed['authorization']).toMatch(
    /=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41$/,
  )
})

test('a cached signing key is reused only for the same day, region and service', () => {
  const request = { method: 'GET', url: 'https://s3.example/a', headers: {}, bodyHash: '' }
  const keys = { accessKeyId: 'id', secretAccessKey: 'secret' }
  let scope = { region: 'us-east-1', service: 's3', timeMs: 0 }
  const cache: SigningKeyCache = new WeakMap()
  const changes = [
    {},
    { timeMs: 1000 },
    { timeMs: 86_400_000 },
    { region: 'b' },
    { service: 'sts' },
  ]
  const used = changes.map((change) => {
    scope = { ...scope, ...change }
    expect(signRequest(request, keys, scope, cache)).toEqual(signRequest(request, keys, scope))
    return cache.get(keys)
  })
  expect(new Set(used).size).toBe(4)
})
