/**
 * `node bench/micro/scrape.ts`: scrapes the metrics of a node with thousands of partitions. Reports the response
 * size, the duration, and the longest time for which the event loop was blocked.
 */
import { BenchNode } from './bench-node.ts'
import { printTable } from './measure.ts'

const HTTP_PORT = 9404
const REQUEST = Buffer.from('GET /metrics HTTP/1.0\r\n\r\n')
const ROUNDS = 20

interface Scrape {
  readonly tookMs: number
  readonly bytes: number
  readonly longestTurnMs: number
}

async function scrape(node: BenchNode): Promise<Scrape> {
  const socket = node.connectClient(HTTP_PORT)
  const startMs = performance.now()
  let [bytes, lastMs, longestTurnMs] = [0, startMs, 0]
  socket.send(REQUEST)
  while (!socket.hasEnded) {
    await new Promise((resolve) => setImmediate(resolve))
    const nowMs = performance.now()
    longestTurnMs = Math.max(longestTurnMs, nowMs - lastMs)
    lastMs = nowMs
    for (const piece of socket.responsePieces) bytes += piece.length
    socket.responsePieces = []
    socket.drain()
  }
  return { tookMs: lastMs - startMs, bytes, longestTurnMs }
}

const rows = [['partitions', 'KB', 'ms', 'longest turn, ms']]
for (const partitions of [50, 4000]) {
  const node = await BenchNode.start()
  await node.createTopic('a-topic-of-many', partitions)
  const scrapes: Scrape[] = []
  for (let round = 0; round < ROUNDS; round++) scrapes.push(await scrape(node))
  const least = (of: (one: Scrape) => number): number => Math.min(...scrapes.map(of))
  rows.push([
    String(partitions),
    (least(({ bytes }) => bytes) / 1000).toFixed(0),
    least(({ tookMs }) => tookMs).toFixed(1),
    least(({ longestTurnMs }) => longestTurnMs).toFixed(1),
  ])
  await node.stop()
}
printTable(rows)
