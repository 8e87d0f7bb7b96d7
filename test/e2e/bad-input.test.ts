import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { inputConfigs, inputs, Peer } from '../support/inputs/index.ts'
import { plants } from './support/measured-questions.ts'
import { MeasuredNode } from './support/measured-node.ts'

let node: MeasuredNode
let samsa: Peer

beforeAll(async () => {
  node = await MeasuredNode.start(inputConfigs)
  samsa = new Peer(node.address, node.controllerAddress)
  await samsa.groupsReady()
  await node.remember()
})

afterAll(async () => {
  await node.stop()
})

describe.for(Object.entries(inputs))('%s', ([, group]) => {
  test.for(group.map((input) => [input.name, input] as const))(
    '%s',
    async ([, { sent, expected, send }], { task }) => {
      const got = await send(samsa)
      task.meta.input = { sent, expected, got }
      expect(got).toBe(expected)
      await node.expectUnharmed()
    },
  )
})

describe('the leak check that runs after each input', () => {
  test.for(plants)('detects a leak: %s', async (plant) => {
    await node.remember()
    await node.plant(plant)
    await expect(node.expectUnharmed(300)).rejects.toThrow('the node leaked resources')
  })
})
