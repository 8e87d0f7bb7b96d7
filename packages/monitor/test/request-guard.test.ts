import { expect, test } from 'vitest'
import { RequestGuard } from '../src/index.ts'

test.each([
  [
    'localhost',
    '',
    'localhost:8080 LOCALHOST. app.localhost 127.0.0.1:1 [::1]:80 host.docker.internal:1 bridge:1',
    'other.test localhost.other.test 127.0.0.1.other.test',
  ],
  ['::1', '', '[::1]', 'other.test:8080'],
  [
    '127.0.0.2',
    'https://Proxy.example:8443/ *.shop.example',
    'proxy.example a.shop.example:1',
    'myshop.example',
  ],
  ['0.0.0.0', 'bridge.kafka', 'bridge.kafka:8080 10.0.0.1', 'other.test'],
  ['0.0.0.0', '', 'bridge:8080 bridge.kafka.svc kafka.example', ''],
  ['localhost', '*', 'other.test', ''],
])(
  'a port on %s with the allowed hosts "%s" serves %s, but not "%s"',
  (host, allowed, served, refused) => {
    const split = (text: string): string[] => text.split(' ').filter(Boolean)
    const guard = new RequestGuard({ host, allowedHosts: split(allowed) })
    expect(
      split(`${served} ${refused}`).filter((name) => guard.checkHost(name) === undefined),
    ).toEqual(split(served))
  },
)

test.each<[string, boolean, string, string?, string?]>([
  ['a program', true, 'kafka.example'],
  ['the address bar', true, 'localhost:1', '', 'none'],
  ['a page behind the same TLS proxy', true, 'kafka.example', 'https://kafka.example'],
  ['a page whose proxy replaces Host', true, 'bridge:1', 'http://localhost:3000', 'same-origin'],
  ["a page under a container's name", true, 'proxy:1', 'http://proxy:1'],
  ['a rebound page', false, 'other.test:1', 'http://other.test:1'],
  ['a page on another port', false, 'localhost:1', 'http://localhost:2', 'same-site'],
  ['a foreign page', false, '10.0.0.1:1', 'https://other.test'],
  ['a sandboxed page', false, 'localhost:1', 'null'],
  ["a foreign page's image", false, 'localhost:1', '', 'cross-site'],
])('%s may use an API without CORS: %s', (_name, isAllowed, host, origin, site) => {
  const headers = { host, origin: origin || undefined, 'sec-fetch-site': site }
  expect(new RequestGuard({ host: '0.0.0.0' }).checkOrigin(headers) === undefined).toBe(isAllowed)
})
