import { createCa } from '@samsa/security/issuing'
import { expect, test } from 'vitest'
import { DAY_MS, ownCertificateOf } from '../../src/certificates/pem.ts'
import { needsRenewal } from '../../src/certificates/renewal.ts'

test('a new one-day certificate does not need immediate renewal outside a maintenance window', () => {
  const certificate = ownCertificateOf(createCa({ subject: { CN: 'a' }, nowMs: DAY_MS, days: 1 }))
  const renewal = { validityDays: 1, renewalDays: 0, isInWindow: false }
  expect(needsRenewal(certificate, { ...renewal, nowMs: DAY_MS + 1 })).toBe(false)
})
