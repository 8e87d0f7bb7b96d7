import { expect, test } from 'vitest'
import { typeOf } from '../../src/kube/kinds.ts'
import { topicKind, userKind } from '../../src/resources/kinds.ts'
import { kafka, named, pool, Story } from './fixture.ts'

test('topics and users that no operator reconciles are named in the status of their Kafka', async () => {
  const story = new Story()
  const metadataOf = (name: string, cluster = 'my') => ({
    ...named(name),
    labels: { 'strimzi.io/cluster': cluster },
  })
  const createTopic = (name: string, cluster?: string) =>
    story.api.apply(topicKind, { ...typeOf(topicKind), metadata: metadataOf(name, cluster) })
  const warnings = () =>
    story
      .status()
      ?.conditions?.filter(({ reason }) => reason === 'MissingEntityOperator')
      .map(({ message }) => message)
  await createTopic('orders')
  await createTopic('foreign', 'other')
  await story.api.setStatus(topicKind, await createTopic('standalone'), { observedGeneration: 1 })
  await story.api.apply(userKind, { ...typeOf(userKind), metadata: metadataOf('billing') })
  await story.apply(pool('dual'), kafka())
  expect(warnings()).toEqual([
    expect.stringContaining('reconciled KafkaTopic orders. Add spec.entityOperator.topicOperator'),
    expect.stringContaining('reconciled KafkaUser billing. Add spec.entityOperator.userOperator'),
  ])
  await story.apply(kafka({ entityOperator: { topicOperator: {}, userOperator: {} } }))
  expect(warnings()).toEqual([])
})

test('a cluster is Ready even if its topics cannot be listed', async () => {
  const story = new Story()
  story.failing.set('list KafkaTopic', 500)
  await story.apply(pool('dual'), kafka())
  expect(story.status()?.conditions).toMatchObject([{ type: 'Ready' }])
})
