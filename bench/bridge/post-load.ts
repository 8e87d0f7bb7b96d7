import type { Socket } from 'node:net'
import type { Address } from '@samsa/base'
import { LoadStats } from '../saturate/load-stats.ts'
import { cpuSecondsOf, ownCpuSeconds } from '../saturate/process-stats.ts'
import { isCompleteHttpResponse, rawSocket } from '../saturate/raw-socket.ts'

export const VALUE_BYTES = 100
const RESPONSE_MS_MAX = 30_000
const BODY = JSON.stringify({ records: [{ value: { text: 'x'.repeat(VALUE_BYTES - 11) } }] })
const ACKNOWLEDGEMENT = /\r\n\r\n\{"offsets":\[\{"partition":0,"offset":(\d+)\}\]\}$/

export interface PostRound {
  readonly requestsPerSecond: number
  readonly cpuMicrosecondsPerRequest: number
  readonly latencyP99Ms: number
  readonly longestWaitMs: number
  readonly clientCores: number
}

interface Connection {
  readonly socket: Socket
  received: string
  sentAtMs: number
}

/**
 * Posts one record at a time on each of several keep-alive connections, to a topic with one partition. It uses raw
 * sockets, because an HTTP client library would need more CPU than the bridge that it measures.
 */
export class PostLoad {
  readonly #bridge: Address & { readonly pid: number }
  readonly #request: Buffer
  readonly #connections: Connection[] = []
  #stats = new LoadStats()
  #round = Promise.withResolvers<void>()
  #failure: Error | undefined
  #endMs = 0
  #inFlight = 0
  #acknowledged = 0
  #offsetSum = 0

  constructor(bridge: Address & { readonly pid: number }, topic: string) {
    this.#bridge = bridge
    const head = [
      `POST /topics/${topic} HTTP/1.1`,
      `Host: ${bridge.host}:${bridge.port}`,
      'Content-Type: application/vnd.kafka.json.v2+json',
      `Content-Length: ${BODY.length}`,
    ]
    this.#request = Buffer.from(`${head.join('\r\n')}\r\n\r\n${BODY}`)
  }

  /**
   * Posts for the given time, and at least once on each connection. Rejects unless every response is an
   * acknowledgement. Connections stay open between calls, because Strimzi's bridge creates a producer for each.
   */
  async run(connections: number, seconds: number): Promise<PostRound> {
    if (this.#failure !== undefined) throw this.#failure
    this.#resize(connections)
    this.#stats = new LoadStats()
    this.#stats.begin()
    this.#round = Promise.withResolvers()
    const [bridgeCpu, clientCpu] = [cpuSecondsOf(this.#bridge.pid), ownCpuSeconds()]
    const startMs = performance.now()
    this.#endMs = startMs + 1000 * seconds
    this.#inFlight = connections
    const timeOut = (): void => this.#fail(`no response in ${RESPONSE_MS_MAX} ms`)
    const timer = setTimeout(timeOut, 1000 * seconds + RESPONSE_MS_MAX)
    for (const connection of this.#connections) this.#send(connection)
    await this.#round.promise.finally(() => clearTimeout(timer))
    const elapsed = (performance.now() - startMs) / 1000
    const { requests } = this.#stats
    return {
      requestsPerSecond: requests / elapsed,
      cpuMicrosecondsPerRequest: (1e6 * (cpuSecondsOf(this.#bridge.pid) - bridgeCpu)) / requests,
      clientCores: (ownCpuSeconds() - clientCpu) / elapsed,
      latencyP99Ms: this.#stats.quantile(0.99),
      longestWaitMs: this.#stats.quantile(1),
    }
  }

  /** Throws unless the acknowledged offsets match a log with this end offset, in their number and their sum. */
  checkLogEndOffset(endOffset: number): void {
    const expectedSum = (endOffset * (endOffset - 1)) / 2
    if (this.#acknowledged === endOffset && this.#offsetSum === expectedSum) return
    throw new Error(
      `the bridge acknowledged ${this.#acknowledged} records whose offsets add up to ${this.#offsetSum}, but the log has ${endOffset} whose offsets add up to ${expectedSum}`,
    )
  }

  close(): void {
    this.#resize(0)
  }

  #resize(count: number): void {
    for (const { socket } of this.#connections.splice(count)) socket.destroy()
    while (this.#connections.length < count) {
      const socket = rawSocket(
        this.#bridge,
        (bytes) => this.#receive(connection, bytes),
        () => this.#connections.includes(connection) && this.#fail('the connection was closed'),
      )
      const connection: Connection = { socket, received: '', sentAtMs: 0 }
      this.#connections.push(connection)
    }
  }

  #send(connection: Connection): void {
    connection.received = ''
    connection.sentAtMs = performance.now()
    connection.socket.write(this.#request)
  }

  #receive(connection: Connection, bytes: Buffer): void {
    const response = (connection.received += bytes.toString('latin1'))
    const offset = ACKNOWLEDGEMENT.exec(response)?.[1]
    if (offset === undefined || !response.startsWith('HTTP/1.1 200 ')) {
      if (isCompleteHttpResponse(response)) this.#fail(`unexpected response:\n${response}`)
      return
    }
    const nowMs = performance.now()
    this.#stats.addLatency(nowMs - connection.sentAtMs)
    this.#acknowledged++
    this.#offsetSum += Number(offset)
    if (nowMs < this.#endMs) this.#send(connection)
    else if (--this.#inFlight === 0) this.#round.resolve()
  }

  #fail(reason: string): void {
    const { host, port } = this.#bridge
    this.#failure ??= new Error(`POST to the bridge at ${host}:${port} failed: ${reason}`)
    if (this.#inFlight > 0) this.#round.reject(this.#failure)
  }
}
