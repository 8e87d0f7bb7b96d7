import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { connect as connectTls } from 'node:tls'
import { entryLogger } from '@samsa/base'
import { NodeClock } from '@samsa/base/node'
import { createCa, issueCertificate } from '@samsa/security/issuing'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import {
  acceptsAny,
  externalUrlOf,
  type HttpError,
  type HttpServer,
  type HttpTls,
  startHttpServer,
  warnOfUselessOrigins,
} from '../src/http/index.ts'

let server: HttpServer
let onSent: (isSent: boolean) => void = () => {}

function start(tls?: () => HttpTls): Promise<HttpServer> {
  const common = { operationId: '', summary: '', responses: {} }
  return startHttpServer({
    ...(tls && { tls }),
    address: { host: '127.0.0.1', port: 0 },
    limits: {
      bodyBytesMax: 2000,
      bodiesBytesMax: 3000,
      depthMax: 5,
      valuesMax: 50,
      connectionsMax: 20,
      requestsMax: 20,
      headersMsMax: 200,
      transferMsMax: 60_000,
      idleMsMax: 60_000,
    },
    routes: [
      { ...common, method: 'GET', path: '/small', handle: () => ({ status: 200, body: 'x' }) },
      {
        ...common,
        method: 'POST',
        path: '/echo',
        body: { mediaTypes: ['application/json'], schema: {}, isRequired: true },
        handle: ({ body }) => ({ status: 200, body: JSON.stringify(body) }),
      },
      {
        ...common,
        method: 'GET',
        path: '/large',
        handle: () => ({ status: 200, body: 'x'.repeat(16 << 20), onSent }),
      },
    ],
    formatError: (error) => ({
      status: (error as HttpError).status,
      body: (error as HttpError).kind,
    }),
  })
}

beforeAll(async () => {
  server = await start()
})

afterAll(() => server.stop(new NodeClock(), 0))

async function post(body: RequestInit['body'], type = 'application/json'): Promise<string> {
  const url = `http://127.0.0.1:${server.address.port}/echo`
  const init = { method: 'POST', body, headers: { 'content-type': type }, duplex: 'half' }
  return (await fetch(url, init as RequestInit)).text()
}

function open(text: string): Socket {
  const socket = connect(server.address.port, '127.0.0.1').on('error', () => {})
  socket.write(text)
  return socket
}

test('a body is decoded by its byte order mark or charset, and never with replacement characters', async () => {
  expect(await post(Buffer.from('\uFEFF"é"', 'utf16le'))).toBe('"é"')
  expect(await post(Buffer.from('"é"', 'latin1'), 'Application/JSON; Charset=ISO-8859-1')).toBe(
    '"é"',
  )
  expect(await post(Buffer.from('"é"', 'latin1'))).toBe('badBody')
  expect(await post('1', 'application/json; charset=none')).toBe('badBody')
})

test('nesting is limited, and brackets in strings do not count', async () => {
  expect(await post('[[[[["\\"[[[["]]]]]')).toBe('[[[[["\\"[[[["]]]]]')
  expect(await post('[[[[[[]]]]]]')).toBe('badBody')
})

test('a body without Content-Length is limited too', async () => {
  expect(await post(new Blob([`"${'x'.repeat(2000)}"`]).stream())).toBe('tooLarge')
})

test('incomplete bodies share a limit, and a closed connection frees its share', async () => {
  const head = 'POST /echo HTTP/1.1\r\nHost: h\r\nContent-Length: 2000\r\n\r\n'
  const stalled = open(head + ' '.repeat(1900))
  const body = `"${'x'.repeat(1500)}"`
  await expect.poll(() => post(body)).toBe('overloaded')
  stalled.destroy()
  await expect.poll(() => post(body)).toBe(body)
  expect(server.activeRequests).toBe(0)
})

test('a connection that does not finish its headers is closed', async () => {
  const [bytes] = await once(open('POST /echo HTTP/1.1\r\n'), 'data')
  expect(String(bytes)).toContain('408')
})

test('a response counts as sent only if the client takes all of it', async () => {
  const outcomes: boolean[] = []
  onSent = (isSent) => outcomes.push(isSent)
  const socket = open('GET /large HTTP/1.1\r\nHost: h\r\n\r\n'.repeat(2))
  await once(socket, 'readable')
  socket.destroy()
  await expect.poll(() => outcomes).toEqual([false, false])
  open('GET /large HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n').resume()
  await expect.poll(() => outcomes).toEqual([false, false, true])
})

const SMALL = 'GET /small HTTP/1.1\r\nHost: h\r\n\r\n'

test('pipelined requests that need no waiting do not overload the server', async () => {
  const responses = await readText(open(SMALL.repeat(30)).end())
  expect(responses.match(/(?<=HTTP\/1.1 )\d+/g)).toEqual(Array(30).fill('200'))
})

test('a TLS client that stops sending right after its request gets the response', async () => {
  const nowMs = Date.now()
  const ca = createCa({ subject: { CN: 'ca' }, nowMs })
  const host = '127.0.0.1'
  const { key, chain } = issueCertificate(ca, { subject: { CN: 'h' }, hosts: [host], nowMs })
  const tls: HttpTls = { key, certificate: chain[0]!, versions: ['TLSv1.3'], cipherSuites: [] }
  const secure = await start(() => tls)
  onTestFinished(() => secure.stop(new NodeClock(), 0))
  const socket = connectTls({ host, port: secure.address.port, ca: ca.chain[0]! })
  await once(socket, 'secureConnect')
  expect(await readText(socket.end(SMALL))).toContain('200 OK')
})

test.for([
  [{}, 'http://inner:8080/a'],
  [{ forwarded: 'for=x;Host="[::1]:9";proto=https, host=second;proto=http' }, 'https://[::1]:9/a'],
  [{ 'x-forwarded-host': 'outer, second', 'x-forwarded-proto': 'https' }, 'https://outer:443/a'],
  [{ 'x-forwarded-host': 'outer', 'x-forwarded-port': '81' }, 'http://outer:81/a'],
  [{ 'x-forwarded-prefix': '/app/' }, 'http://inner:8080/app/a'],
  [{ 'x-forwarded-prefix': '/app', 'x-forwarded-path': '/b' }, 'http://inner:8080/b'],
] as const)('the external URL with the headers %j is %s', ([headers, url]) => {
  const request = { headers: { host: 'inner:8080', ...headers }, path: '/a', isSecure: false }
  expect(externalUrlOf(request)).toBe(url)
})

test.for([{ host: 'a/b' }, { host: 'h', 'x-forwarded-path': '/"<' }])(
  '%j gives no URL',
  (headers) => {
    expect(() => externalUrlOf({ headers, path: '/', isSecure: false })).toThrow(/header/)
  },
)

test('Accept allows wildcards and lists, but not a quality of zero', () => {
  const headers = [undefined, '*/*', 'A/*', 'c/d, a/b;q=0.5', 'a/b;q=0', 'a/c', 'c/*']
  expect(headers.filter((accept) => !acceptsAny(accept, ['a/b']))).toEqual(headers.slice(4))
})

test('a body with too many objects or values is rejected, but text in strings does not count', async () => {
  expect(await post(`[${'{},'.repeat(50)}{}]`)).toBe('tooLarge')
  expect(await post(`[${'1,'.repeat(50)}1]`)).toBe('tooLarge')
  const text = JSON.stringify('"{},'.repeat(60))
  expect(await post(text)).toBe(text)
})

test('each configured origin that no browser sends gets a warning', () => {
  const useless = [
    'a.example',
    'https://a.example/',
    'https://*.example',
    'https://a.example:443',
    'https://A.example',
  ]
  const warned: unknown[] = []
  const logger = entryLogger('warn', ({ message }) => warned.push(message.split('"')[1]))
  warnOfUselessOrigins(logger, 'key', [
    ...useless,
    '*',
    'http://localhost:3000',
    'https://[^/]*\\.example',
  ])
  expect(warned).toEqual(useless)
})
