import { expect, test } from 'vitest'
import {
  createOnce,
  deleteObjects,
  listDirectories,
  listObjects,
  listUploads,
  type ObjectStore,
  PART_BYTES_MIN,
  readObject,
} from '../src/core.ts'

const text = (bytes: Uint8Array | undefined): string | undefined =>
  bytes && Buffer.from(bytes).toString()
const codeOf = (call: Promise<unknown>): Promise<string | undefined> =>
  call.then(
    () => undefined,
    ({ code }: { code: string }) => code,
  )

/** What the `ObjectStore` interface allows a store to lack. */
export interface StoreLimits {
  readonly lacksConditions?: boolean
  readonly listsUploads?: 'byPrefix' | 'byKey' | 'never'
}

/** Declares the tests that every store must pass. Each test works under its own prefix. */
export function testObjectStore(open: () => ObjectStore, limits: StoreLimits = {}): void {
  let count = 0
  const setUp: SetUp = () => [open(), `test-${(count += 1)}/`]
  testObjects(setUp, limits)
  testListings(setUp)
  testUploads(setUp, limits)
}

type SetUp = () => [store: ObjectStore, prefix: string]

function testObjects(setUp: SetUp, { lacksConditions = false }: StoreLimits): void {
  test('a read returns its range, cut at the end of the object', async () => {
    const [store, at] = setUp()
    await store.check()
    await store.put(`${at}k`, Buffer.from('a longer, earlier version'))
    await store.put(`${at}k`, Buffer.from('0123456789'))
    const read = async (position: number, sizeBytes: number) =>
      text(await store.read(`${at}k`, { position, sizeBytes }))
    const ranges = [read(0, 10), read(3, 2), read(9, 5), read(10, 1), read(50, 1)]
    expect(await Promise.all(ranges)).toEqual(['0123456789', '34', '9', '', ''])
    expect(await codeOf(readObject(store, `${at}k`, 9))).toBe('STORE_REFUSED')
  })

  test("a read fills the caller's shared memory, and nothing around it", async () => {
    const [store, at] = setUp()
    await store.put(`${at}k`, Buffer.from('0123456789'))
    const memory = Buffer.from(new SharedArrayBuffer(7)).fill('.')
    const range = { position: 7, sizeBytes: 5, into: memory.subarray(1, 6) }
    expect(text(await store.read(`${at}k`, range))).toBe('789')
    expect(text(memory)).toBe('.789...')
  })

  test('an empty object differs from a missing one', async () => {
    const [store, at] = setUp()
    await store.put(`${at}empty`, new Uint8Array(0))
    expect(text(await readObject(store, `${at}empty`, 1))).toBe('')
    expect(await codeOf(store.read(`${at}none`, { position: 0, sizeBytes: 1 }))).toBe(
      'STORE_NOT_FOUND',
    )
  })

  test('of concurrent conditional puts, exactly one creates the object', async () => {
    const [store, at] = setUp()
    // Without conditional writes, only a later `createOnce` is sure to keep the object.
    const values = lacksConditions ? ['a'] : ['a', 'b', 'c']
    const created = await Promise.all(
      values.map((one) => store.putIfAbsent(`${at}k`, Buffer.from(one))),
    )
    const winners = values.filter((_, index) => created[index])
    expect(winners).toEqual([text(await createOnce(store, `${at}k`, Buffer.from('d')))])
  })

  test('keys with special characters can be written, listed and deleted', async () => {
    const [store, at] = setUp()
    const keys = ['a b+c', "&<>'=", '%41#', 'é(!)~'].map((name) => at + name)
    for (const key of keys) await store.put(key, Buffer.from(key))
    for (const key of keys) {
      expect(text(await readObject(store, key, 99))).toBe(key)
      expect(await listObjects(store, key)).toMatchObject([{ key }])
    }
    expect(await store.delete(keys)).toEqual([])
    expect(await listObjects(store, at)).toEqual([])
  })

  test('an empty key and one that leaves the bucket are rejected', async () => {
    const [store, at] = setUp()
    for (const key of ['', '../k', `${at}../../k`]) {
      expect(await codeOf(store.put(key, Uint8Array.of(1)))).toBe('STORE_REFUSED')
      expect(await codeOf(store.read(key, { position: 0, sizeBytes: 1 }))).toBe('STORE_REFUSED')
      expect(await codeOf(store.delete([key]))).toBe('STORE_REFUSED')
    }
  })

  test('a deletion ignores missing keys, and has at most 1,000 per request', async () => {
    const [store, at] = setUp()
    const keys = Array.from({ length: 1001 }, (_, index) => at + index)
    for (const key of [keys[0]!, keys[1000]!, `${at}kept`]) await store.put(key, Uint8Array.of(1))
    expect(await codeOf(store.delete(keys))).toBe('STORE_REFUSED')
    expect(await deleteObjects(store, keys)).toEqual([])
    expect(await listObjects(store, at)).toMatchObject([{ key: `${at}kept`, sizeBytes: 1 }])
  })

  test('a cancelled call has no effect', async () => {
    const [store, at] = setUp()
    expect(await codeOf(store.put(`${at}k`, Uint8Array.of(1), AbortSignal.abort()))).toBe(
      'STORE_CANCELLED',
    )
    expect(await listObjects(store, at)).toEqual([])
  })
}

function testListings(setUp: SetUp): void {
  const names = ['a-1', 'a/1', 'a/2/x', 'a/2/y', 'a/3', 'ab/1', 'b']

  test('the pages of a listing have each key with the prefix once', async () => {
    const [store, at] = setUp()
    for (const name of names) await store.put(at + name, Buffer.from(name))
    const listPages = async (countMax: number, isShallow: boolean): Promise<string[]> => {
      const found: string[] = []
      let token: string | undefined
      do {
        const page = await store.list({ prefix: at, token, countMax, isShallow })
        expect(page.objects.length).toBeLessThanOrEqual(countMax)
        found.push(...page.objects.map(({ key }) => key), ...page.directories)
        token = page.next
      } while (token !== undefined)
      return found.map((key) => key.slice(at.length)).toSorted()
    }
    for (const countMax of [1, 2, 4]) {
      expect(await listPages(countMax, false)).toEqual(names)
      expect(await listPages(countMax, true)).toEqual(['a-1', 'a/', 'ab/', 'b'])
    }
    expect(await listObjects(store, `${at}none/`)).toEqual([])
  })

  test('a prefix need not end at a slash', async () => {
    const [store, at] = setUp()
    for (const name of names) await store.put(at + name, Buffer.from(name))
    expect((await listDirectories(store, `${at}a`)).toSorted()).toEqual([`${at}a/`, `${at}ab/`])
    expect(await listObjects(store, `${at}a`)).toHaveLength(names.length - 1)
  })
}

function testUploads(setUp: SetUp, { listsUploads = 'byPrefix' }: StoreLimits): void {
  test('an upload becomes an object when it is completed', async () => {
    const [store, at] = setUp()
    const key = `${at}k`
    const upload = await store.createUpload(key)
    const last = { number: 2, position: PART_BYTES_MIN, bytes: Buffer.from('end') }
    const bytes = Buffer.alloc(PART_BYTES_MIN, 'x')
    const first = await store.putPart(upload, { number: 1, position: 0, bytes })
    await store.putPart(upload, last)
    const tags = [first, await store.putPart(upload, last)]
    expect(await listObjects(store, at)).toEqual([])
    await store.completeUpload(upload, tags)
    await store.abortUpload(upload)
    expect(text(await store.read(key, { position: PART_BYTES_MIN - 2, sizeBytes: 9 }))).toBe(
      'xxend',
    )
    expect(await listUploads(store, at)).toEqual([])
  })

  test('unfinished uploads can be found and aborted', async () => {
    const [store, at] = setUp()
    const uploads = []
    for (const name of ['d/a', 'd/b', 'd/c']) {
      const { key, id } = await store.createUpload(at + name)
      uploads.push({ key, id })
    }
    expect(await listUploads(store, `${at}d/b`)).toEqual(
      listsUploads === 'never' ? [] : [uploads[1]],
    )
    const found = []
    let token: string | undefined
    do {
      const page = await store.listUploads({ prefix: at, token, countMax: 2 })
      found.push(...page.uploads)
      token = page.next
    } while (token !== undefined)
    expect(found.toSorted((a, b) => a.key.localeCompare(b.key))).toEqual(
      listsUploads === 'byPrefix' ? uploads : [],
    )
    for (const upload of uploads) await store.abortUpload(upload)
    expect(await listUploads(store, at)).toEqual([])
    if (listsUploads === 'never') return
    const part = { number: 1, position: 0, bytes: Uint8Array.of(1) }
    expect(await codeOf(store.putPart(uploads[0]!, part))).toBe('STORE_NOT_FOUND')
  })
}
