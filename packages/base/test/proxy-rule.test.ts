import { expect, test } from 'vitest'
import { findProxy } from '../src/doors/node-proxy-rule.ts'

const target = new URL('https://example.com')

test.for([
  ['api.example.com', '', true],
  ['api.example.com', 'other.com, Example.com', false],
  ['api.example.com', 'other.com *.example.com', false],
  ['api.example.com.', 'example.com', false],
  ['example.com', '.example.com', false],
  ['badexample.com', 'example.com,,.', true],
  ['example.com', 'example.com:443', false],
  ['example.com:8443', 'example.com:443', true],
  ['example.com', '*', false],
  ['192.0.2.7', '192.0.2.0/24', false],
  ['192.0.2.7:81', '192.0.2.7:81', false],
  ['192.0.2.7', '2.7,192.0.2.70,192.0.2.8/30,192.0.2.0/99,::/0', true],
  ['[2001:db8::1]', '2001:DB8:0::1', false],
  ['[2001:db8::1]', '2001:db8::/32', false],
  ['[2001:db8::1]:81', '[2001:db8::1]:81', false],
  ['[2001:db8::1]', '[2001:db8::1]:81,0.0.0.0/0', true],
] as const)('%s with NO_PROXY=%j uses the proxy: %s', ([host, NO_PROXY, isUsed]) => {
  const proxy = findProxy(new URL(`https://${host}`), { HTTPS_PROXY: 'proxy:1', NO_PROXY })
  expect(proxy?.url.href).toBe(isUsed ? 'http://proxy:1/' : undefined)
})

test('loopback and metadata addresses never use the proxy', () => {
  const hosts = ['localhost', 'a.localhost', '127.8.0.1', '[::1]', '[::ffff:127.0.0.1]', '0.0.0.0']
  hosts.push('169.254.169.254', '[fe80::1]', '[fd00:ec2::254]', 'metadata.google.internal')
  const env = { HTTP_PROXY: 'proxy:1' }
  expect(hosts.filter((host) => findProxy(new URL(`http://${host}`), env))).toEqual([])
})

test('each scheme has its own variable, and lower case wins', () => {
  expect(findProxy(target, { HTTP_PROXY: 'a' })).toBeUndefined()
  expect(findProxy(new URL('http://example.com'), { HTTPS_PROXY: 'a' })).toBeUndefined()
  expect(
    findProxy(target, { HTTPS_PROXY: 'a', https_proxy: 'b\n', NO_PROXY: '*', no_proxy: 'c' }),
  ).toEqual({
    url: new URL('http://b'),
    setting: 'https_proxy',
  })
})

test.for(['ftp://me:secret@proxy', 'me:secret/@proxy', 'secret:1#2@proxy:3', 'http://'])(
  'the invalid proxy %s is rejected without being quoted',
  (HTTPS_PROXY) => {
    expect(() => findProxy(target, { HTTPS_PROXY })).toThrow(
      /^HTTPS_PROXY must be a URL(?!.*secret)/,
    )
  },
)
