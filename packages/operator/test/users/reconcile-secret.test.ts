import { createKey } from '@samsa/security/issuing'
import { ManualClock } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { secretKind, typeOf } from '../../src/kube/kinds.ts'
import type { ObjectMeta } from '../../src/kube/objects.ts'
import { secretData } from '../../src/kube/secret-data.ts'
import { userKind } from '../../src/resources/kinds.ts'
import { readUserSettings } from '../../src/runtime/settings-users.ts'
import { EnvironmentReader } from '../../src/runtime/settings.ts'
import { readClientsCa } from '../../src/users/clients-ca.ts'
import { reconcileSecret } from '../../src/users/reconcile-secret.ts'
import { memoryContext } from '../support/context.ts'

test('a KafkaUser cannot copy a CA key into its Secret as a password', async () => {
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
  const settings = readUserSettings(new EnvironmentReader({}), namespace)
  const authority = () => readClientsCa(api, settings.ca)
  await expect(reconcileSecret({ context, settings, ca: authority }, user)).rejects.toThrow(
    'has a private key in ca.key',
  )
  expect(api.all(secretKind)).toHaveLength(1)
})

const labels = { 'strimzi.io/kind': 'KafkaUser', 'strimzi.io/cluster': 'c' }
const ownedBy = (kind: string, name: string) => ({
  labels,
  ownerReferences: [{ apiVersion: 'v1', kind, name, uid: 'old', controller: true }],
})

/** Creates the Secret before its KafkaUser, as a restore from backup does. */
async function restore(metadata: Partial<ObjectMeta>) {
  const [context, name] = [memoryContext(new ManualClock()), { name: 'a', namespace: 'kafka' }]
  const { api } = context
  const data = secretData({ password: 'old' })
  await api.create(secretKind, { ...typeOf(secretKind), metadata: { ...name, ...metadata }, data })
  const user = await api.create(userKind, {
    ...typeOf(userKind),
    metadata: { ...name, labels: { 'strimzi.io/cluster': 'c' } },
    spec: { authentication: { type: 'scram-sha-512' } },
  })
  const settings = readUserSettings(new EnvironmentReader({}), name.namespace)
  const authority = () => readClientsCa(api, settings.ca)
  return {
    api,
    user,
    data,
    settle: () => reconcileSecret({ context, settings, ca: authority }, user),
  }
}

test.for([
  ['of Strimzi', { labels }],
  ['of ours', { labels: { ...labels, 'samsa/managed': 'true' } }],
  ['with its former owner', ownedBy('KafkaUser', 'a')],
] as const)('a restored Secret %s is adopted, and keeps its password', async ([, metadata]) => {
  const { api, user, data, settle } = await restore(metadata)
  expect(await settle()).toMatchObject({
    data,
    metadata: {
      labels: { 'samsa/managed': 'true' },
      ownerReferences: [{ uid: user.metadata.uid }],
    },
  })
  const writes = [...api.writes]
  await settle()
  expect(api.writes).toEqual(writes)
})

test.for([
  ['of another cluster', { labels: { ...labels, 'strimzi.io/cluster': 'd' } }],
  ['of the cluster itself', { labels: { ...labels, 'strimzi.io/kind': 'Kafka' } }],
  ['of another user', ownedBy('KafkaUser', 'b')],
  ['of another controller', ownedBy('SealedSecret', 'a')],
] as const)('a Secret %s is not adopted', async ([, metadata]) => {
  const { settle } = await restore(metadata)
  await expect(settle()).rejects.toMatchObject({ reason: 'ForeignSecret' })
})
