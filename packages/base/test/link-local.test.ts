import { expect, test } from 'vitest'
import { isLinkLocal } from '../src/doors/node-http-transport.ts'

test('link-local addresses are recognized in every notation', () => {
  const linkLocal = ['169.254.7.7', '::ffff:169.254.7.7', '::ffff:a9fe:707', 'fe80::7']
  const others = ['192.0.2.1', '127.0.0.1', '::1', 'provider.example']
  expect([...linkLocal, ...others].filter(isLinkLocal)).toEqual(linkLocal)
})
