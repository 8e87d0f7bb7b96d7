import { NodeRandom } from '@samsa/base/node'
import { clientProperties, readSaslLogin, type SaslEnvironment } from '@samsa/security'
import { createCa } from '@samsa/security/issuing'
import { expect, test } from 'vitest'
import { userOf } from '../../src/node/user-process.ts'
import { jaasOf } from '../../src/users/jaas.ts'

test.each(['PLAIN', 'SCRAM-SHA-512'] as const)(
  'the User Operator knows its own %s login, which it never removes',
  (mechanism) => {
    const values = new Map([
      ['sasl.mechanism', mechanism],
      ['sasl.jaas.config', jaasOf(mechanism, 'me', 'secret')],
    ])
    const login = readSaslLogin(clientProperties(values), {
      random: new NodeRandom(),
    } as unknown as SaslEnvironment)
    expect(userOf({ login })).toBe('me')
  },
)

test("without SASL, the operator's own user is the name in its certificate", () => {
  const identity = createCa({ subject: { CN: 'me' }, nowMs: Date.now() })
  const rest = { trusted: [], versions: [], cipherSuites: [], checksHostName: true }
  expect(userOf({ tls: () => ({ ...rest, identity, clientAuth: 'none' }) })).toBe('me')
  expect(userOf({})).toBeUndefined()
})
