import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { Producer } from '@samsa/client'
import type { Row } from '../connect/rows.ts'
import { median } from '../median.ts'
import { progress } from '../progress.ts'
import { cpuSecondsOf, loopTimeBetween, loopTimeOf } from '../saturate/process-stats.ts'
import { type ConsoleSetup, createOrders, formatFigure } from './setup.ts'

const MEGABYTES_PER_SECOND_MIN = 100
const DELAY_MS_MAX = 50
const DELAY_SEARCH_MS = 3000
const PROBE_INTERVAL_MS = 5
const PARTITIONS = 6

/** None of them matches, so the whole topic is searched. Only the range has no text with which to rule out a batch. */
const filters = {
  text: 'timeout',
  'a field': 'value.user.id = 77777',
  'a range of a field': 'value.user.id > 77777',
  'a regular expression': String.raw`value ~ /user\d{4}@/`,
}

function post(url: string, name: string, input: object, signal: AbortSignal | null = null) {
  const headers = { 'content-type': 'application/json' }
  return fetch(`${url}/api/${name}`, {
    method: 'POST',
    headers,
    body: JSON.stringify(input),
    signal,
  })
}

/** Searches a whole topic as the page does, and returns the number of records that were compared. */
async function search(
  url: string,
  topic: string,
  filter: string,
  signal?: AbortSignal,
): Promise<number> {
  const input = { topic, filter, order: 'newest', limit: 50 }
  const text = await (await post(url, 'records.read', input, signal)).text()
  if (!text.includes('event: end')) throw new Error(`the search failed: ${text.slice(-300)}`)
  const last = text.split('\n').findLast((line) => line.startsWith('data: {'))!
  return (JSON.parse(last.slice('data: '.length)) as { progress: { records: number } }).progress
    .records
}

/** A megabyte is one of keys and values, without the overhead of records and batches. */
export async function measureSearches(setup: ConsoleSetup): Promise<readonly Row[]> {
  const { admin, pid, plan, producer, url } = setup
  const rows: Row[] = []
  for (const [label, sizeBytes] of [
    ['1 KiB', 1024],
    ['100 B', 100],
  ] as const) {
    const topic = `orders-${sizeBytes}`
    await admin.createTopic({ name: topic, partitions: PARTITIONS })
    const orders = createOrders(topic, Math.ceil(1e6 / sizeBytes), sizeBytes)
    const ordersBytes = orders.reduce((sum, { key, value }) => sum + key.length + value.length, 0)
    for (let count = 0; count < plan.megabytes; count++) await producer.sendAll(orders)
    const megabytes = (plan.megabytes * ordersBytes) / 1e6
    for (const [name, filter] of Object.entries(filters)) {
      const [rates, startSeconds] = [[] as number[], cpuSecondsOf(pid)]
      while (rates.length < plan.rounds) {
        const startMs = performance.now()
        const records = await search(url, topic, filter)
        if (records !== plan.megabytes * orders.length)
          throw new Error(`the search for ${filter} compared ${records} records`)
        rates.push((1000 * megabytes) / (performance.now() - startMs))
      }
      const perCpuSecond = (plan.rounds * megabytes) / (cpuSecondsOf(pid) - startSeconds)
      const row = formatFigure(`Search for ${name}, ${label} records, MB/s`, median(rates), [
        '≥',
        MEGABYTES_PER_SECOND_MIN,
      ])
      progress(`${perCpuSecond.toFixed(0)} MB per CPU second of the console`)
      rows.push(row.with(2, `${row[2]}; ${perCpuSecond.toFixed(0)} MB per CPU second`))
    }
  }
  return rows
}

/** Measures how long other requests wait during the searches that are hardest to interrupt. */
export async function measureDelays(setup: ConsoleSetup): Promise<readonly Row[]> {
  const { admin, options, url } = setup
  const topic = 'large'
  await admin.createTopic({
    name: topic,
    partitions: 1,
    configs: { 'max.message.bytes': '32000000' },
  })
  const limits = { requestBytesMax: 32e6, bufferedBytesMax: 64e6 }
  await using producer = new Producer({ ...options, ...limits, codec: 'zstd' })
  // Random letters keep a regular expression's automaton from reusing its states.
  const letters = randomBytes(1e6).map((byte) => 0x61 + (byte & 1))
  const value = Buffer.alloc(18e6, letters.subarray(0, 100_000))
  for (let count = 0; count < 10; count++) await producer.send({ topic, value })
  const rows: Row[] = []
  for (const [name, filter] of [
    ['matches 18 MB records', 'abab'],
    ['has the slowest kind of regular expression', 'value ~ /a[ab]{900}[ab]{900}[cd]/'],
  ] as const) {
    const signal = AbortSignal.timeout(DELAY_SEARCH_MS)
    const searchUntilStopped = async (): Promise<void> => {
      try {
        for (;;) await search(url, topic, filter, signal)
      } catch (error) {
        if (!signal.aborted) throw error
      }
    }
    const [{ runningMs, wallMs }] = await Promise.all([probe(setup, signal), searchUntilStopped()])
    const row = formatFigure(`Longest request while a search ${name}, ms`, wallMs, [
      '≤',
      DELAY_MS_MAX,
    ])
    rows.push(row.with(2, `${row[2]}; at most ${runningMs.toFixed(0)} ms of the main thread`))
  }
  return rows
}

/** Returns the longest time of a request, and the most CPU time that the main thread used during one. */
async function probe({ pid, url }: ConsoleSetup, signal: AbortSignal) {
  const longest = { wallMs: 0, runningMs: 0 }
  while (!signal.aborted) {
    const start = loopTimeOf(pid)
    await (await post(url, 'session.get', {})).text()
    const { wallMs, runningMs } = loopTimeBetween(start, loopTimeOf(pid))
    longest.wallMs = Math.max(longest.wallMs, wallMs)
    longest.runningMs = Math.max(longest.runningMs, runningMs)
    await sleep(PROBE_INTERVAL_MS)
  }
  return longest
}
