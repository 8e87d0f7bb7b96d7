import { expect, onTestFinished, test } from 'vitest'
import { connectorKind } from '../../src/resources/kinds.ts'
import { connectOf, connectorOf, ConnectStory } from './connect-story.ts'

const UPDATE = 'PUT /connectors/orders/config'

test.for([
  ['the workers reject', { file: 'new' }],
  ['is invalid', { file: {} }],
] as const)(
  'a connector is paused and stopped, but not resumed, with a config that %s',
  async ([, config]) => {
    const story = await new ConnectStory().add(connectOf(), connectorOf())
    story.workers.failing.set(UPDATE, 400)
    const states: string[] = []
    for (const state of ['paused', 'stopped', 'running']) {
      await story.add(connectorOf({ state, config }))
      states.push(story.workers.connectors.get('orders')!.state)
    }
    expect(states).toEqual(['PAUSED', 'STOPPED', 'STOPPED'])
    expect(story.connector().status?.conditions).toMatchObject([{ type: 'NotReady' }])
  },
)

test('a config whose validation hangs delays neither other connectors nor a stop', async () => {
  const story = await new ConnectStory().add(connectOf(), connectorOf(), connectorOf({}, 'old'))
  const { promise, resolve } = Promise.withResolvers<void>()
  onTestFinished(() => resolve())
  story.workers.delayed.set(UPDATE, promise)
  const changes = await story.changesOf(async () => {
    await story.add(connectorOf({ config: { file: 'new' } }))
    await story.add(connectorOf({}, 'new'))
    await story.remove(connectorKind, 'old')
    await story.change(connectorKind, 'orders', { spec: { state: 'stopped' } })
  })
  expect(changes).toEqual([
    UPDATE,
    'POST /connectors',
    'DELETE /connectors/old',
    'PUT /connectors/orders/stop',
  ])
})
