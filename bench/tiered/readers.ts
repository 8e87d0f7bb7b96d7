/** Many consumers of different remote records at once: whether all get their turn, and the broker's memory. */
import { setTimeout as delay } from 'node:timers/promises'
import { eventually } from '@samsa/test/eventually'
import { formatRow, type Row } from '../connect/rows.ts'
import { cpuSecondsOf, residentMegabytesOf } from '../saturate/process-stats.ts'
import { formatLoneRow, type TieredPlan } from './plan.ts'
import { readSlice, type RemoteTopic, type SliceRead, wholeOf } from './remote-topic.ts'
import type { StoreNode } from './stores.ts'

/** The default of `samsa.remote.read.memory.bytes.max`. */
const BUDGET_MEGABYTES = 2 ** 28 / 1e6
const SAMPLE_MS = 100

export async function measureReaders(
  what: string,
  node: StoreNode,
  topic: RemoteTopic,
  { readers, rounds }: TieredPlan,
): Promise<readonly Row[]> {
  // A new process holds no memory from filling the topic.
  await node.restart()
  const readOne = () =>
    readSlice(topic, { partitions: [0], first: 0, end: 1 }).catch(() => undefined)
  await eventually('the broker has loaded the remote metadata', readOne)
  const { pid } = node.broker
  const [idleMegabytes, cpuBefore] = [residentMegabytesOf(pid), cpuSecondsOf(pid)]
  const beganMs = performance.now()
  const startOf = (reader: number): number => Math.floor((reader * topic.batchesEach) / readers)
  const read = async (reader: number): Promise<SliceRead[]> => {
    const slice = { ...wholeOf(topic), first: startOf(reader), end: startOf(reader + 1) }
    const reads: SliceRead[] = []
    while (reads.length < rounds) reads.push(await readSlice(topic, slice))
    return reads
  }
  const reading = Promise.all(Array.from({ length: readers }, (_, reader) => read(reader)))
  const [results, peak] = await Promise.all([reading, watchMemory(node, reading)])
  const seconds = (performance.now() - beganMs) / 1000
  const bytes = results.flat().reduce((sum, one) => sum + one.bytes, 0)
  const waitsMs = results.flat().map(({ longestWaitMs }) => longestWaitMs)
  const downloadedBytes = (await node.readMetrics()).get('samsa_remote_downloaded_bytes_total')!
  const budget = { samsa: peak.countedMegabytes, apache: BUDGET_MEGABYTES }
  return [
    formatLoneRow(`${what}: MB/s`, bytes / 1e6 / seconds),
    formatLoneRow(`${what}: broker's CPU ms/GB`, (1e12 * (cpuSecondsOf(pid) - cpuBefore)) / bytes),
    formatLoneRow(`${what}: longest wait for records, ms`, Math.max(...waitsMs)),
    formatLoneRow(`${what}: bytes downloaded per byte read`, downloadedBytes / bytes),
    formatRow(`${what}: peak of cache and buffers, against the budget, MB`, budget, ['≤', 1]),
    formatRow(`${what}: peak memory (RSS), against idle, MB`, {
      samsa: peak.residentMegabytes,
      apache: idleMegabytes,
    }),
  ]
}

async function watchMemory(
  node: StoreNode,
  work: Promise<unknown>,
): Promise<{ countedMegabytes: number; residentMegabytes: number }> {
  const peak = { countedMegabytes: 0, residentMegabytes: 0 }
  const ended = work.then(() => true)
  do {
    const metrics = await node.readMetrics()
    const bytes =
      metrics.get('samsa_remote_cache_bytes')! + metrics.get('samsa_remote_buffer_bytes')!
    peak.countedMegabytes = Math.max(peak.countedMegabytes, bytes / 1e6)
    peak.residentMegabytes = Math.max(peak.residentMegabytes, residentMegabytesOf(node.broker.pid))
  } while (!(await Promise.race([ended, delay(SAMPLE_MS, false)])))
  return peak
}
