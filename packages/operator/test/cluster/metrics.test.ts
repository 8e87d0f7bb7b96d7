import { X509Certificate } from 'node:crypto'
import { renderRegistry } from '@samsa/monitor'
import { expect, test } from 'vitest'
import { secretKind } from '../../src/kube/kinds.ts'
import { secretText } from '../../src/kube/secret-data.ts'
import { kafkaKind, nodePoolKind } from '../../src/resources/kinds.ts'
import { ClusterWorld } from '../support/cluster-world.ts'
import { kafkaOf, poolOf } from '../support/resources.ts'

test("the expiry of each CA is a metric until the cluster's deletion", async () => {
  const world = new ClusterWorld()
  const page = (): string => renderRegistry(world.context.metrics).join('')
  await world.api.create(nodePoolKind, poolOf('mixed', { replicas: 1 }))
  await world.api.create(kafkaKind, kafkaOf({ clientsCa: { validityDays: 100 } }))
  world.startOperator()
  await world.settle()
  for (const [role, type] of Object.entries({ cluster: 'cluster-ca', clients: 'client-ca' })) {
    const name = `my-cluster-${role}-ca-cert`
    const secret = await world.api.get(secretKind, { name, namespace: 'kafka' })
    const expiryMs = new X509Certificate(secretText(secret, 'ca.crt')!).validToDate.getTime()
    const labels = `cluster="my-cluster",type="${type}",resource_namespace="kafka"`
    expect(page()).toContain(`strimzi_certificate_expiration_timestamp_ms{${labels}} ${expiryMs}\n`)
  }
  await world.api.delete(kafkaKind, { name: 'my-cluster', namespace: 'kafka' })
  await world.settle()
  expect(page()).not.toContain('strimzi_certificate')
  await world.stopOperator()
})
