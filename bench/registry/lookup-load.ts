import type { Socket } from 'node:net'
import { LoadStats } from '../saturate/load-stats.ts'
import { cpuSecondsOf } from '../saturate/process-stats.ts'
import { isCompleteHttpResponse, rawSocket } from '../saturate/raw-socket.ts'

const RESPONSE_MS_MAX = 30_000
/** A prime, so that consecutive lookups ask for distant IDs and still reach them all. */
const STRIDE = 7919

export interface StoredSchema {
  readonly id: number
  /** A word that only this schema contains. */
  readonly marker: string
}

export interface LookupTarget {
  readonly url: string
  readonly pid: number
  readonly schemas: readonly StoredSchema[]
}

export interface LookupRound {
  readonly lookupsPerSecond: number
  readonly cpuMicrosecondsPerLookup: number
  readonly latencyP99Ms: number
  readonly longestWaitMs: number
}

/**
 * Looks up one ID at a time on each of several keep-alive connections, and rejects unless every response has the right
 * schema. It uses raw sockets, because an HTTP client library would need more CPU than the registry that it measures.
 */
export async function runLookups(
  { pid, schemas, url }: LookupTarget,
  connections: number,
  seconds: number,
): Promise<LookupRound> {
  const { host, hostname, port } = new URL(url)
  const requests = schemas.map(({ id }) =>
    Buffer.from(`GET /schemas/ids/${id} HTTP/1.1\r\nHost: ${host}\r\n\r\n`),
  )
  const { promise, reject, resolve } = Promise.withResolvers<void>()
  const fail = (reason: string): void => reject(new Error(`a lookup at ${url} failed: ${reason}`))
  const stats = new LoadStats()
  stats.begin()
  const [cpuBefore, startMs] = [cpuSecondsOf(pid), performance.now()]
  let [lastIndex, inFlight] = [0, connections]

  const connect = (): Socket => {
    let [index, sentAtMs, response] = [0, 0, '']
    const send = (): void => {
      index = lastIndex = (lastIndex + STRIDE) % schemas.length
      response = ''
      sentAtMs = performance.now()
      socket.write(requests[index]!)
    }
    const receive = (bytes: Buffer): void => {
      response += bytes.toString('latin1')
      if (!isCompleteHttpResponse(response)) return
      if (!response.startsWith('HTTP/1.1 200 ') || !response.includes(schemas[index]!.marker))
        return fail(`unexpected response for ID ${schemas[index]!.id}:\n${response}`)
      const nowMs = performance.now()
      stats.addLatency(nowMs - sentAtMs)
      if (nowMs < startMs + 1000 * seconds) send()
      else if (--inFlight === 0) resolve()
    }
    const address = { host: hostname, port: Number(port) }
    const socket = rawSocket(address, receive, () => fail('the connection was closed'))
    send()
    return socket
  }

  const sockets = Array.from({ length: connections }, connect)
  const timer = setTimeout(() => fail('no response'), 1000 * seconds + RESPONSE_MS_MAX)
  try {
    await promise
  } finally {
    clearTimeout(timer)
    for (const socket of sockets) socket.destroy()
  }
  return {
    lookupsPerSecond: (1000 * stats.requests) / (performance.now() - startMs),
    cpuMicrosecondsPerLookup: (1e6 * (cpuSecondsOf(pid) - cpuBefore)) / stats.requests,
    latencyP99Ms: stats.quantile(0.99),
    longestWaitMs: stats.quantile(1),
  }
}
