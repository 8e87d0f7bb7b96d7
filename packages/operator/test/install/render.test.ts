import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { manifestsText } from '../../src/install/manifests-text.ts'
import { render, type Rendering } from '../../src/install/render.ts'

const reference = process.env['SAMSA_REFERENCE']

const kafka = `apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: shop
spec:
  kafka:
    listeners:
      - name: plain
        port: 9092
        type: internal
        tls: false
  entityOperator:
    topicOperator: {}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata:
  name: main
  labels: {strimzi.io/cluster: shop}
spec:
  replicas: 1
  roles: [broker, controller]
  storage: {type: persistent-claim, size: 1Gi}
`

function rendered(text: string): Rendering {
  return render([{ name: 'f', text }], { namespace: 'kafka', image: 'samsa:1' })
}

test('a Kafka and its pool become the objects of a cluster, with Secrets that are empty', () => {
  const { objects, remarks, refusals } = rendered(kafka)
  expect([...remarks, ...refusals]).toEqual([])
  expect(
    objects.map(({ kind, metadata }) => `${kind} ${metadata.namespace}/${metadata.name}`),
  ).toEqual(
    expect.arrayContaining([
      'Service kafka/shop-kafka-bootstrap',
      'PersistentVolumeClaim kafka/data-shop-main-0',
      'Secret kafka/shop-cluster-ca',
      'Secret kafka/shop-main-0',
      'ConfigMap kafka/shop-main-0',
      'StrimziPodSet kafka/shop-main',
      'Deployment kafka/shop-entity-operator',
    ]),
  )
  expect(objects.filter((one) => one.kind === 'Secret' && 'data' in one)).toEqual([])
})

test('what only a cluster knows has a placeholder', () => {
  const text = manifestsText(rendered(kafka).objects)
  expect(text).toContain('uid: <uid>')
  expect(text).toContain('<cluster id>')
})

test('a field without effect is warned of, and the rest is made', () => {
  const { objects, remarks } = rendered(
    kafka.replace('  entityO', '  cruiseControl: {}\n  entityO'),
  )
  expect(remarks).toEqual([expect.stringMatching(/^f:1: Kafka shop: warning: .*cruiseControl/)])
  expect(objects).not.toEqual([])
})

test.for([
  ['port: 9092', 'port: "9092"', 'f:9: Kafka shop: spec.kafka.listeners[0].port must be a whole'],
  ['port: 9092', 'port: 80', 'port must be at least 9092, not 80.'],
  ['name: plain', 'name: no', 'name must be a text, not false. Put it in quotes.'],
  ['name: plain', 'name: Plain', 'name must match'],
  ['tls: false', 'tls:', 'f:11: Kafka shop: spec.kafka.listeners[0].tls is missing.'],
  ['type: internal', 'type: inner', 'type must be one of internal, '],
  ['entityOperator', 'entityOperater', 'is not a field here. Did you mean entityOperator?'],
  ['topicOperator', 'constructor', 'f:13: Kafka shop: spec.entityOperator.constructor is not a'],
  ['io/v1\n', 'io/v2\n', 'f:1: Kafka shop: apiVersion must be one of'],
  ['cluster: shop', 'cluster: shop, a: 1', 'f:19: KafkaNodePool main: metadata.labels.a must be a'],
  ['[broker, controller]', '[broker]', 'f:1: Kafka shop: '],
] as const)('%j as %j is refused, and nothing is made', ([right, wrong, message]) => {
  const { objects, refusals } = rendered(kafka.replace(right, wrong))
  expect(refusals).toEqual([expect.stringContaining(message)])
  expect(objects).toEqual([])
})

test('other kinds, and a pool without its Kafka, are named and skipped', () => {
  const { remarks, refusals } = rendered(kafka.replace('kind: Kafka\n', 'kind: KafkaBridge\n'))
  expect(refusals).toEqual([])
  expect(remarks).toEqual([
    expect.stringContaining('f:1: KafkaBridge shop: skipped'),
    expect.stringContaining('f:15: KafkaNodePool main: skipped'),
  ])
})

test("Strimzi's examples are made, but for those with OAuth or Keycloak", ({ skip }) => {
  skip(reference === undefined, 'SAMSA_REFERENCE is not set')
  for (const release of ['0.45.2', '0.48.0', '1.2.0']) {
    const folder = join(reference!, 'strimzi', release, 'examples')
    for (const file of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
      const text = file.endsWith('.yaml') ? readFileSync(join(folder, file), 'utf8') : ''
      if (!/^kind: Kafka(Topic|User)?$/m.test(text) || /oauth|keycloak/i.test(text)) continue
      expect(rendered(text).refusals, `${release}/${file}`).toEqual([])
    }
  }
})

test("a mistyped kind is refused, and Strimzi's other kinds are skipped", () => {
  const as = (kind: string) => rendered(kafka.replace('kind: KafkaNodePool', `kind: ${kind}`))
  expect(as('KafkaNodepool').refusals[0]).toMatch(/no such kind. Did you mean KafkaNodePool\?$/)
  expect(as('KafkaConnect').remarks).toEqual([expect.stringContaining('main: skipped')])
})
