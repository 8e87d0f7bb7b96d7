import { createKey } from '@samsa/security/issuing'
import { ManualClock } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { secretKind, typeOf } from '../../src/kube/kinds.ts'
import { secretData } from '../../src/kube/secret-data.ts'
import { userKind } from '../../src/resources/kinds.ts'
import { readUserSettings } from '../../src/runtime/settings-users.ts'
import { Variables } from '../../src/runtime/settings.ts'
import { readClientsAuthority } from '../../src/users/clients-authority.ts'
import { settleSecret } from '../../src/users/settle-secret.ts'
import { memoryContext } from '../support/context.ts'

test("a KafkaUser cannot have an authority's key copied into its Secret as a password", async () => {
  const [context, namespace] = [memoryContext(new ManualClock()), 'kafka']
  const { api } = context
  await api.create(secretKind, {
    ...typeOf(secretKind),
    metadata: { name: 'c-cluster-ca', namespace },
    data: secretData({ 'ca.key': createKey() }),
  })
  const password = { valueFrom: { secretKeyRef: { name: 'c-cluster-ca', key: 'ca.key' } } }
  const user = await api.create(userKind, {
    ...typeOf(userKind),
    metadata: { name: 'a', namespace },
    spec: { authentication: { type: 'scram-sha-512', password } },
  })
  const settings = readUserSettings(new Variables({}), namespace)
  const authority = () => readClientsAuthority(api, settings.authority)
  await expect(settleSecret({ context, settings, authority }, user)).rejects.toThrow(
    'has a private key in ca.key',
  )
  expect(api.all(secretKind)).toHaveLength(1)
})
