import { ManualClock } from '@samsa/testkit/by-hand'
import { expect, test, vi } from 'vitest'
import { roleKind, typeOf } from '../../src/kube/kinds.ts'
import { applyChanged } from '../../src/runtime/apply-changed.ts'
import { MemoryApi } from '../support/index.ts'

/**
 * Whether the operator writes to the Kubernetes API when it applies an object, given the object's original, live
 * and desired specs.
 */
async function isWritten(before: object, live: object, wanted: object): Promise<boolean> {
  const api = new MemoryApi(new ManualClock())
  const head = { ...typeOf(roleKind), metadata: { namespace: 'n', name: 'a' } }
  const made = await applyChanged(api, roleKind, { ...head, spec: before }, undefined)
  const apply = vi.spyOn(api, 'apply')
  await applyChanged(api, roleKind, { ...head, spec: wanted }, { ...made, spec: live })
  return apply.mock.calls.length > 0
}

test('fields that the server adds or omits cause no write', async () => {
  const spec = { ports: [{ port: 1 }], none: [], isOn: false }
  expect(await isWritten(spec, { ports: [{ port: 1, protocol: 'TCP' }] }, spec)).toBe(false)
})

test('a field that was removed from the spec, or changed by another writer, causes a write', async () => {
  expect(await isWritten({ a: 1, b: 2 }, { a: 1, b: 2 }, { a: 1 })).toBe(true)
  expect(await isWritten({ a: 1 }, { a: 2 }, { a: 1 })).toBe(true)
  expect(await isWritten({ a: [1] }, { a: [1, 2] }, { a: [1] })).toBe(true)
})

test('a finalizer or an IP family that the server adds causes no write, and one that is lost does', async () => {
  const spec = { finalizers: ['own'], ipFamilies: ['IPv6'] }
  const live = { finalizers: ['cleanup', 'own'], ipFamilies: ['IPv6', 'IPv4'] }
  expect(await isWritten(spec, live, spec)).toBe(false)
  expect(await isWritten(spec, { ...live, finalizers: ['cleanup'] }, spec)).toBe(true)
})

test('quantities are compared by value, and other strings literally', async () => {
  const spec = { limits: { cpu: 0.1, memory: '1024Mi' }, requests: { cpu: '1000m' } }
  const live = { limits: { cpu: '100m', memory: '1Gi' }, requests: { cpu: '1' } }
  expect(await isWritten(spec, live, spec)).toBe(false)
  expect(await isWritten(spec, { ...live, requests: { cpu: '1M' } }, spec)).toBe(true)
  expect(await isWritten({ a: '1000m' }, { a: '1' }, { a: '1000m' })).toBe(true)
})
