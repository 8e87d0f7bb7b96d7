import { createPrivateKey, X509Certificate } from 'node:crypto'
import { createCa } from '@samsa/security/issuing'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import { expect, test } from 'vitest'
import { secretKind, typeOf } from '../../src/kube/kinds.ts'
import type { Labels, Secret } from '../../src/kube/objects.ts'
import { secretData } from '../../src/kube/secret-data.ts'
import { userKind } from '../../src/resources/kinds.ts'
import { readUserSettings } from '../../src/runtime/settings-users.ts'
import { EnvironmentReader } from '../../src/runtime/settings.ts'
import { certificateData } from '../../src/users/credentials.ts'

const nowMs = 1_800_000_000_000
const metadata = { name: 'app', namespace: 'kafka' }

test.for(['rsa', 'ec'] as const)(
  "a user's key has the CA's type %s, and survives another form of ca.crt",
  (keyType) => {
    const identity = createCa({ subject: { CN: 'clients' }, nowMs, keyType })
    const build = (data?: Labels): Labels =>
      certificateData({
        user: { ...typeOf(userKind), metadata },
        live: data && ({ ...typeOf(secretKind), metadata, data } satisfies Secret),
        ca: { identity, certificate: new X509Certificate(identity.chain[0]!), isTrusted: true },
        settings: readUserSettings(new EnvironmentReader({}), 'kafka'),
        nowMs,
        random: new SeededRandom(1),
      })
    const data = build()
    expect(createPrivateKey(atob(data['user.key']!)).asymmetricKeyType).toBe(keyType)
    const strimzis = {
      ...data,
      ...secretData({ 'ca.crt': identity.chain[0]!.replaceAll('\n', '\r\n') }),
    }
    expect(build(strimzis)).toEqual(strimzis)
  },
)
