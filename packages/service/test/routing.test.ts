import { connect } from 'node:net'
import { NodeClock } from '@samsa/base/node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import {
  type HttpError,
  type HttpResponse,
  type HttpServer,
  type Route,
  startHttpServer,
} from '../src/http/index.ts'

let server: HttpServer

function start(handle: Route['handle'], headersMsMax = 60_000): Promise<HttpServer> {
  const parameters = [
    { name: 'name', in: 'path', description: '', schema: { type: 'string' } },
    { name: 'q', in: 'query', description: '', schema: { type: 'string' } },
  ] as const
  const common = {
    operationId: '',
    summary: '',
    responses: {},
    path: '/topics/{name}',
    parameters,
    handle,
  }
  return startHttpServer({
    address: { host: '127.0.0.1', port: 0 },
    limits: {
      bodyBytesMax: 2000,
      bodiesBytesMax: 3000,
      depthMax: 5,
      valuesMax: 50,
      connectionsMax: 20,
      requestsMax: 20,
      headersMsMax,
      transferMsMax: 60_000,
      idleMsMax: 45_000,
    },
    routes: [
      { ...common, method: 'GET' },
      { ...common, method: 'DELETE' },
    ],
    formatError: (error) => ({
      status: (error as HttpError).status,
      body: (error as HttpError).message,
    }),
  })
}

/** Returns all that the server sends until it closes the connection. */
function exchange(text: string, to = server): Promise<string> {
  return new Promise((resolve) => {
    let received = ''
    connect(to.address.port, '127.0.0.1')
      .on('data', (bytes) => (received += String(bytes)))
      .on('error', () => {})
      .on('close', () => resolve(received))
      .write(text)
  })
}

const requestOf = (line: string, header = 'Connection: close'): string =>
  `${line} HTTP/1.1\r\nHost: localhost\r\n${header}\r\n\r\n`
const summarize = (response: string): string =>
  `${response.split(' ')[1]} ${response.split('\r\n\r\n')[1]}`

beforeAll(async () => {
  server = await start(({ parameters }) => ({
    status: 200,
    body: Object.values(parameters).filter(Boolean).join('|'),
  }))
})

afterAll(() => server.stop(new NodeClock(), 0))

const BAD_URL = '400 The URL is not valid. Percent-encode it as UTF-8.'
const NOT_ALLOWED = '405 Method Not Allowed. Use GET, DELETE.'

test.for([
  ['GET /topics/a/', '200 a'],
  ['GET /topics/a%2F%C3%A9%25;b?q=c+d%26', '200 a/é%;b|c d&'],
  ['GET http://localhost/topics/a', '200 a'],
  ['GET /Topics/a', '404 Not Found'],
  ['GET //topics/a', '404 Not Found'],
  ['POST /other', '404 Not Found'],
  ['HEAD /topics/a', '405 '],
  ['POST /topics/a?q=1', NOT_ALLOWED],
  ['OPTIONS /topics/a', NOT_ALLOWED],
  ['PROPFIND /topics/a', NOT_ALLOWED],
  ['QUERY /topics/a', '400 The request is not valid.'],
  ['GET /topics/%zz', BAD_URL],
  ['PUT /other/%C3', BAD_URL],
  ['OPTIONS *', '404 Not Found'],
] as const)('%s gets %s', async ([line, expected]) => {
  expect(summarize(await exchange(requestOf(line)))).toBe(expected)
})

test('status 405 comes with an Allow header', async () => {
  expect(await exchange(requestOf('HEAD /topics/a'))).toContain('\r\nallow: GET, DELETE\r\n')
})

test('a path parameter is limited only by the size of the headers', async () => {
  const name = 'x'.repeat(16_000)
  expect(summarize(await exchange(requestOf(`GET /topics/${name}`)))).toBe(`200 ${name}`)
  expect(summarize(await exchange(requestOf(`GET /topics/${name}${name}`)))).toBe(
    '431 {"error":"Request Header Fields Too Large","message":"Exceeded maximum allowed HTTP header size","statusCode":431}',
  )
})

test('text that is not HTTP gets an error in JSON', async () => {
  expect(await exchange('hello\r\n\r\n')).toBe(
    'HTTP/1.1 400 Bad Request\r\nContent-Length: 65\r\nContent-Type: application/json\r\n\r\n{"error":"Bad Request","message":"Client Error","statusCode":400}',
  )
})

test('unfinished headers time out with an error in JSON', async ({ onTestFinished }) => {
  const own = await start(() => ({ status: 200 }), 20)
  onTestFinished(() => own.stop(new NodeClock(), 0))
  expect(summarize(await exchange('GET / HTTP/1.1\r\n', own))).toBe(
    '408 {"error":"Request Timeout","message":"Client Timeout","statusCode":408}',
  )
})

test('a connection stays open between requests, and Accept-Version is ignored', async () => {
  const responses = await exchange(
    requestOf('GET /topics/a', 'Accept-Version: 2') + requestOf('GET /topics/b'),
  )
  expect(responses).toMatch(/200 OK.*Keep-Alive: timeout=45\r.*200 OK/s)
})

test('a stop waits for a request in flight, and then closes its connection', async () => {
  const { promise, resolve } = Promise.withResolvers<HttpResponse>()
  const own = await start(() => promise)
  const response = exchange(requestOf('GET /topics/a', 'Connection: keep-alive'), own)
  await expect.poll(() => own.activeRequests, { timeout: 10_000 }).toBe(1)
  const stopped = own.stop(new NodeClock(), 60_000)
  resolve({ status: 200 })
  expect(await response).toMatch(/200 OK.*connection: close/s)
  await stopped
})

test('a response that cannot be written throws no uncaught exception', async () => {
  const called = Promise.withResolvers<void>()
  const own = await start(() => {
    called.resolve()
    return { status: 200, headers: { location: '\n' } }
  })
  const response = exchange(requestOf('GET /topics/a'), own)
  await called.promise
  await own.stop(new NodeClock(), 0)
  expect(await response).toBe('')
})
