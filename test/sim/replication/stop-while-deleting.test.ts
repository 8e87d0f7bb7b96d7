import { Producer } from '@samsa/client'
import { expect, test } from 'vitest'
import { DATA } from '../support/simulated-node.ts'
import { WrittenTopic } from '../support/written-topic.ts'

const PARTITIONS = 300

test('a node that stops while it deletes a topic finishes that first, and reports no loss', () => {
  const it = new WrittenTopic([`log.dirs=${DATA}`, 'controlled.shutdown.enable=false'])
  return it.play(async () => {
    const { world, logged } = it
    const node = world.nodeOf(3)!
    const topic = { name: 'big', assignment: Array.from({ length: PARTITIONS }, () => [3]) }
    await world.admin.createTopic(topic)
    await using producer = new Producer(world.operator.options)
    await producer.sendAll(
      topic.assignment.map((_, partition) => ({ topic: 'big', partition, value: 'x' })),
    )
    await world.admin.deleteTopic('big')
    await world.admin.createTopic(topic)
    await node.stop()
    node.start()
    await world.awaitHealthy('after the restart', 60_000)
    const names = await node.host.doors.disk.list(DATA)
    expect(names.filter((name) => name.endsWith('-stray'))).toEqual([])
    expect(logged.filter((line) => line.includes(' error: '))).toEqual([])
  })
})
