import type { Acl } from '@samsa/client'
import { expect, test } from 'vitest'
import { type AclSituation, listAclWarnings } from '../src/api/security/acl-warnings.ts'

const acl: Acl = {
  principal: 'User:bob',
  permission: 'allow',
  operation: 'read',
  resourceType: 'topic',
  resourceName: 'orders',
  patternType: 'literal',
  host: '*',
}

function warn(
  action: 'create' | 'delete',
  change: Partial<Acl>,
  situation?: Partial<AclSituation>,
): string {
  const usual = { existing: [], ownPrincipal: 'User:me', superUsers: [], allowsWithoutAcl: false }
  return listAclWarnings(action, [{ ...acl, ...change }], { ...usual, ...situation }).join()
}

test("a resource's first and last ACL matter only if everyone is allowed without one", () => {
  const open = (...existing: Partial<Acl>[]) => ({
    allowsWithoutAcl: true,
    existing: existing.map((each) => ({ ...acl, ...each })),
  })
  expect(warn('create', {})).toBe('')
  expect(warn('create', {}, { allowsWithoutAcl: undefined })).toContain('If allow.everyone')
  expect(warn('create', {}, open({ resourceType: 'group' }))).toContain(
    'first ACL for topic orders',
  )
  expect(warn('create', { patternType: 'prefixed' }, open({}))).toContain('first ACL')
  expect(warn('create', {}, open({ resourceName: '*' }))).toBe('')
  expect(warn('create', {}, open({ resourceName: 'or', patternType: 'prefixed' }))).toBe('')
  expect(warn('delete', {}, open({}))).toContain('last ACL')
  expect(warn('delete', {}, open({}, { operation: 'write' }))).toBe('')
})

test('a new Deny or a deleted Allow warns the user whom it can lock out', () => {
  const own = { principal: 'User:me', resourceType: 'cluster' } as const
  expect(warn('create', { ...own, permission: 'deny' })).toMatch(/lock you out.*cannot undo/)
  expect(warn('delete', own)).toContain('lock you out')
  expect(warn('delete', { principal: 'User:*' })).toContain('lock everyone')
  expect(warn('delete', {}, { ownPrincipal: undefined })).toContain('If Kafka knows you as')
  expect(warn('delete', own, { superUsers: ['User:me'] })).toBe('')
  expect(warn('create', own)).toBe('')
  expect(warn('delete', {})).toBe('')
})

test('taking ClusterAction from a principal that the brokers may use is a warning', () => {
  const change = { resourceType: 'cluster', operation: 'clusterAction' } as const
  expect(warn('delete', change)).toContain('stops replication')
  expect(warn('delete', change, { superUsers: ['User:bob'] })).toBe('')
})

test('an ACL for an impossible topic name is a warning', () => {
  expect(warn('create', { resourceName: 'orders, payments' })).toContain('No topic can be named')
})

test('an ACL for a group has no effect unless a listener supplies groups', () => {
  const change = { principal: 'Group:analysts' }
  expect(warn('create', change, { hasLoginGroups: false })).toContain('matches no user')
  expect(warn('create', change, { hasLoginGroups: true })).toBe('')
})
