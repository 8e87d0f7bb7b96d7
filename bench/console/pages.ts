import { setTimeout as sleep } from 'node:timers/promises'
import { valueOf } from '@samsa/client'
import { Tab } from '@samsa/test/console-browser'
import type { Row } from '../connect/rows.ts'
import { median } from '../median.ts'
import { progress } from '../progress.ts'
import { residentMegabytesOf } from '../saturate/process-stats.ts'
import { type ConsoleSetup, createOrders, formatFigure } from './setup.ts'

const PAGE_MS_MAX = 1000
const PAGE_KILOBYTES_MAX = 60
const [TOPICS, GROUPS] = [5000, 1000]
/** The console keeps a list for 2 s, and a round must not measure the previous one's. */
const CACHE_MS = 2100
const TAIL_RECORDS_PER_SECOND = 10_000
const TAIL_SENDS_PER_SECOND = 20
/** The usual limit for a response to input that feels immediate. */
const FRAME_MS_MAX = 100

/** Resolves in the frame that shows the element, with the time since the navigation began and the bytes of the files. */
const waitForElement = (selector: string): string => `new Promise((resolve) => {
  const check = () => {
    if (!document.querySelector(${JSON.stringify(selector)})) return requestAnimationFrame(check)
    const files = ['navigation', 'resource'].flatMap((type) => performance.getEntriesByType(type))
    const sizes = files.filter(({ name }) => !name.includes('/api/')).map((file) => file.encodedBodySize)
    resolve([performance.now(), sizes.reduce((sum, size) => sum + size)])
  }
  check()
})`

const WATCH_FRAMES = `{
  let lastMs = performance.now()
  window.longestFrameMs = 0
  requestAnimationFrame(function onFrame() {
    longestFrameMs = Math.max(longestFrameMs, performance.now() - lastMs)
    lastMs = performance.now()
    requestAnimationFrame(onFrame)
  })
}`

/** Loads a page with an empty browser cache in each round. */
async function measureLoads({ browser, plan, url }: ConsoleSetup, path: string, selector: string) {
  const loads: [timeMs: number, sizeBytes: number][] = []
  while (loads.length < plan.rounds) {
    await using tab = await Tab.open(browser, 'about:blank')
    await sleep(CACHE_MS)
    await tab.page.goto(url + path, { waitUntil: 'commit' })
    const load = await tab.page.waitForFunction(waitForElement(selector))
    loads.push((await load.jsonValue()) as [number, number])
  }
  return {
    timeMs: median(loads.map(([timeMs]) => timeMs)),
    kilobytes: Math.max(...loads.map(([, sizeBytes]) => sizeBytes)) / 1000,
  }
}

export async function measureFirstPage(setup: ConsoleSetup): Promise<readonly Row[]> {
  await setup.admin.createTopic({ name: 'first', partitions: 1 })
  const { kilobytes, timeMs } = await measureLoads(setup, '/', 'main tbody tr a')
  return [
    formatFigure('First page, KB gzipped', kilobytes, ['≤', PAGE_KILOBYTES_MAX]),
    formatFigure('First page with its data, ms', timeMs, ['≤', PAGE_MS_MAX]),
  ]
}

export async function measureLists(setup: ConsoleSetup): Promise<readonly Row[]> {
  const { admin } = setup
  progress(`creating ${TOPICS} topics and ${GROUPS} groups`)
  const topics = Array.from({ length: TOPICS }, (_, index) => `topic-${index}`)
  for (let from = 0; from < TOPICS; from += 1000) {
    const some = topics.slice(from, from + 1000).map((name) => ({ name, partitions: 1 }))
    for (const outcome of (await admin.createTopics(some)).values()) valueOf(outcome)
  }
  await admin.describeTopic(topics.at(-1)!)
  const positions = topics.map((topic) => ({ topic, partition: 0, offset: 0 }))
  await admin.listOffsets(positions.map((position) => ({ ...position, at: 'latest' })))
  const perGroup = TOPICS / GROUPS
  await Promise.all(
    Array.from({ length: GROUPS }, (_, index) =>
      admin.alterGroupOffsets(
        `group-${index}`,
        positions.slice(index * perGroup, (index + 1) * perGroup),
      ),
    ),
  )
  const rows: Row[] = []
  for (const [count, name] of [
    [TOPICS, 'topics'],
    [GROUPS, 'groups'],
  ] as const) {
    const { timeMs } = await measureLoads(setup, `/${name}`, `tbody a[href*="/${name}/"]`)
    rows.push(
      formatFigure(`List of ${count.toLocaleString('en-US')} ${name}, ms`, timeMs, [
        '≤',
        PAGE_MS_MAX,
      ]),
    )
  }
  return rows
}

export async function measureTail(setup: ConsoleSetup): Promise<readonly Row[]> {
  const { admin, browser, pid, plan, producer, url } = setup
  const topic = 'tail'
  await admin.createTopic({ name: topic, partitions: 3 })
  await using tab = await Tab.open(browser, `${url}/topics/${topic}?live=true`)
  const { page } = tab
  await page.getByText('Waiting for records').waitFor()
  const session = await page.context().newCDPSession(page)
  const orders = createOrders(topic, TAIL_RECORDS_PER_SECOND / TAIL_SENDS_PER_SECOND, 1024)
  const sends = Math.ceil((plan.seconds * TAIL_SENDS_PER_SECOND) / 3)
  const thirds: { rate: number; frameMs: number; heap: number; resident: number }[] = []
  await page.evaluate(WATCH_FRAMES)
  while (thirds.length < 3) {
    await page.evaluate('longestFrameMs = 0')
    const startMs = performance.now()
    for (let count = 1; count <= sends; count++) {
      await producer.sendAll(orders)
      await sleep(Math.max(0, startMs + (1000 * count) / TAIL_SENDS_PER_SECOND - performance.now()))
    }
    const rate = (1000 * sends * orders.length) / (performance.now() - startMs)
    const frameMs = await page.evaluate<number>('longestFrameMs')
    await session.send('HeapProfiler.collectGarbage')
    const { usedSize } = await session.send('Runtime.getHeapUsage')
    thirds.push({ rate, frameMs, heap: usedSize / 1e6, resident: residentMegabytesOf(pid) })
    // The collection above has delayed a frame.
    await page.evaluate('new Promise(requestAnimationFrame)')
  }
  await producer.send({ topic, value: 'the last record', timestamp: Date.now() + 1000 })
  await page.getByText('the last record').waitFor({ timeout: 5000 })
  const formatThirds = (name: string, key: 'frameMs' | 'heap' | 'resident'): Row => [
    `Tail: ${name}`,
    thirds.map((third) => third[key].toFixed(key === 'heap' ? 1 : 0)).join(', '),
    '',
  ]
  return [
    formatFigure('Tail: 1 KiB records per second', median(thirds.map(({ rate }) => rate))),
    formatFigure('Tail: longest frame, ms', Math.max(...thirds.map(({ frameMs }) => frameMs)), [
      '≤',
      FRAME_MS_MAX,
    ]),
    formatThirds('longest frame in each third, ms', 'frameMs'),
    formatThirds("the page's heap after each third, MB", 'heap'),
    formatThirds("the console's RSS after each third, MB", 'resident'),
  ]
}
