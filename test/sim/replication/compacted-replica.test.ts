import { Producer } from '@samsa/client'
import { expect, test } from 'vitest'
import { DATA } from '../support/simulated-node.ts'
import { HEALTHY_MS_MAX, WrittenTopic } from '../support/written-topic.ts'

const PARTITION_DIRECTORY = `${DATA}/c-0`

test('a replica that lost cleaned segments is copied again, also after a second restart', () => {
  const it = new WrittenTopic([
    `log.dirs=${DATA}`,
    'log.cleaner.backoff.ms=200',
    'log.cleaner.min.cleanable.ratio=0',
    'log.initial.task.delay.ms=0',
    'log.roll.ms=500',
  ])
  return it.play(async () => {
    const { admin, nodes, operator } = it.world
    const configs = { 'cleanup.policy': 'compact' }
    await admin.createTopic({ name: 'c', assignment: [[1, 2, 3]], configs })
    const producer = new Producer({ ...operator.options, lingerMs: 0 })
    for (const key of ['a', 'b', 'c', 'd']) {
      await producer.send({ topic: 'c', key, value: key })
      await operator.sleep(1000)
    }
    for (const node of nodes) node.kill('process')
    const node = nodes[2]!
    const { disk } = node.host.restart()
    const segments = (await disk.list(PARTITION_DIRECTORY))
      .filter((name) => name.endsWith('.log'))
      .sort()
    await disk.unlink(`${PARTITION_DIRECTORY}/${segments.pop()!}`)
    const file = await disk.open(`${PARTITION_DIRECTORY}/${segments.pop()!}`, 'write')
    await disk.truncate(file, (await disk.sizeOf(file)) - 1)
    await disk.close(file)

    // Kill the node during its first restart, after it has reset the cleaner checkpoint but before the partition
    // has a leader.
    let isListed = false
    node.host.volume.watch((operation, path) => {
      isListed ||= operation === 'rename' && path.includes('incomplete-replicas')
      if (isListed && operation === 'open' && node.host.state === 'running' && !wasKilled) {
        wasKilled = true
        node.kill('process')
      }
    })
    let wasKilled = false
    for (const each of nodes) each.start()
    await it.world.eventually('node 3 is killed', HEALTHY_MS_MAX, () =>
      wasKilled ? undefined : 'it is still running',
    )
    const copies = () =>
      it.logged.filter((line) => line.includes('copying a compacted partition again'))
    expect(copies()).toEqual([])
    node.start()
    await it.world.awaitHealthy('after the restart', HEALTHY_MS_MAX)
    expect(copies()).toEqual([expect.stringContaining('n3')])
  })
})
