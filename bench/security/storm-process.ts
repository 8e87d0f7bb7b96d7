/**
 * Child process that generates a TLS handshake storm. It receives a `StormOptions` message, reports that it has
 * started, and finally sends a `StormResult`.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { callAtFixedRate } from '../cluster/call-at-fixed-rate.ts'
import { ownCpuSeconds } from '../saturate/process-stats.ts'
import { LightHandshake } from './light-handshake.ts'

const HOST = '127.0.0.1'

export interface StormOptions {
  /** A loopback port, or 'sink' for a server in this process that closes each connection after the ClientHello. */
  readonly port: number | 'sink'
  readonly perSecond: number
  readonly seconds: number
  /** The client abandons a TLS handshake that takes longer than this. */
  readonly handshakeMsMax: number
}

type Outcome = 'completed' | 'closed' | 'abandoned'

/** Results of a TLS handshake storm. Each attempted connection is counted under exactly one outcome. */
export interface StormResult extends Readonly<Record<Outcome, number>> {
  readonly offered: number
  /** The most that any connection attempt started later than scheduled. */
  readonly lateMs: number
  readonly cores: number
}

async function openSink(): Promise<number> {
  const server = createServer((socket) => {
    const hangUp = (): void => void socket.destroy()
    socket.on('data', hangUp).on('error', hangUp)
  })
  await once(server.listen({ host: HOST, port: 0, backlog: 4096 }), 'listening')
  return (server.address() as AddressInfo).port
}

const handshake = new LightHandshake()

function runHandshake(port: number, handshakeMsMax: number): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: HOST, port, noDelay: true })
    const exchange = handshake.exchange()
    exchange.next()
    socket.write(handshake.hello)
    const timer = setTimeout(() => {
      resolve('abandoned')
      socket.destroy()
    }, handshakeMsMax)
    socket.on('data', (bytes: Buffer) => {
      const finished = exchange.next(bytes).value
      if (finished === undefined) return
      resolve('completed')
      socket.end(finished)
    })
    socket.on('error', (error: NodeJS.ErrnoException) => {
      // Fail on local errors, such as running out of ports or file descriptors, so that they are not blamed on the
      // server.
      if (error.code !== 'ECONNRESET' && error.code !== 'EPIPE') reject(error)
    })
    socket.on('close', () => {
      clearTimeout(timer)
      resolve('closed')
    })
  })
}

async function storm(
  port: number,
  { handshakeMsMax, perSecond, seconds }: StormOptions,
): Promise<StormResult> {
  const counts = { completed: 0, closed: 0, abandoned: 0 }
  const handshakes: Promise<unknown>[] = []
  const [beganMs, cpuBefore] = [performance.now(), ownCpuSeconds()]
  let lateMs = 0
  await callAtFixedRate(perSecond, seconds, () => {
    const atMs = performance.now() - beganMs
    if (atMs > seconds * 1000) return
    lateMs = Math.max(lateMs, atMs - (handshakes.length * 1000) / perSecond)
    handshakes.push(runHandshake(port, handshakeMsMax).then((outcome) => counts[outcome]++))
  })
  const cores = (ownCpuSeconds() - cpuBefore) / seconds
  await Promise.all(handshakes)
  return { ...counts, offered: handshakes.length, lateMs, cores }
}

process.once('disconnect', () => process.exit())
const [order] = (await once(process, 'message')) as [StormOptions]
const targetPort = order.port === 'sink' ? await openSink() : order.port
process.send!('begins')
process.send!(await storm(targetPort, order))
