import type { Net, TlsSettings } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import {
  defineConformanceTests,
  type DoorCase,
  type DoorWorld,
  netDataCases,
  netLifecycleCases,
} from '@samsa/testkit/conformance'
import { acceptOne, pattern, pingPong } from '@samsa/testkit/conformance'
import { expect } from 'vitest'
import { createCa, issueCertificate } from '../src/issuing/index.ts'

const nowMs = Date.now()
const authority = createCa({ subject: { CN: 'authority' }, nowMs })
const settings: TlsSettings = {
  identity: issueCertificate(authority, { subject: { CN: 'node' }, hosts: ['localhost'], nowMs }),
  trusted: authority.chain,
  versions: ['TLSv1.3'],
  cipherSuites: [],
  clientAuth: 'required',
  checksHostName: true,
}

/** Uses this machine's real network, with TLS on every connection. */
async function securedWorld(tls: TlsSettings): Promise<DoorWorld> {
  const real = createNodeDoors()
  const net: Net = {
    connect: (to) => real.net.connect(to, tls),
    listen: (options, onSecured) =>
      real.net.listen(options, (socket) => {
        const handshake = real.net.tls!().accept(socket, tls, {
          onHello: () => real.clock.endOfTurn(() => handshake.proceed()),
          onSecured,
          onFailed: () => {},
        })
      }),
  }
  const doors = { ...real, net }
  const close = (): Promise<void> => real.compute.close()
  return {
    doors,
    peer: doors,
    host: 'localhost',
    root: '',
    run: (work) => work(),
    stall() {},
    close,
  }
}

const pauseAmongRecords: DoorCase = {
  promise: 'a pause holds back the records and the end that were read with the last one',
  async check(world) {
    const [{ near, far, close }, other] = [await acceptOne(world), await acceptOne(world)]
    const bytes = pattern(40_000)
    far.socket.pause()
    await near.write(bytes)
    near.socket.end()
    await pingPong(other, 5)
    far.socket.resume()
    await far.has(1)
    far.socket.pause()
    await pingPong(other, 5)
    expect([far.receivedBytes, far.calls]).toEqual([16_384, ['data']])
    far.socket.resume()
    await far.ended
    expect(far.received.equals(bytes)).toBe(true)
    await Promise.all([close(), other.close()])
  },
}

const largeWrites: DoorCase = {
  promise: 'large writes are allowed from when the peer has read megabytes until the socket closes',
  async check(world) {
    const { near, far, close } = await acceptOne(world)
    const bytes = pattern(8_000_000)
    expect(near.socket.reserveLargeWrites!()).toBe(false)
    await near.write(bytes.subarray(0, 5_000_000))
    expect(near.socket.reserveLargeWrites!()).toBe(true)
    near.socket.write([bytes.subarray(5_000_000, 5_000_010), bytes.subarray(5_000_010)], () => {})
    await far.has(bytes.length)
    expect(far.received.equals(bytes)).toBe(true)
    await close()
    expect(near.socket.reserveLargeWrites!()).toBe(false)
  },
}

defineConformanceTests('bytes under TLS', [...netDataCases, pauseAmongRecords, largeWrites], () =>
  securedWorld(settings),
)
defineConformanceTests('connections under TLS 1.3', netLifecycleCases, () => securedWorld(settings))
defineConformanceTests('connections under TLS 1.2', netLifecycleCases, () =>
  securedWorld({ ...settings, versions: ['TLSv1.2'] }),
)
