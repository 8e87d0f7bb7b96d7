/** Tests that a node's log messages explain common mistakes in a cluster's setup. */
import { replaceFile } from '@samsa/base'
import { expect, test } from 'vitest'
import { inCluster, STATIC_VOTERS } from '../support/role-cluster.ts'
import { DATA } from '../support/simulated-node.ts'

test(
  'a cloned broker with an edited node.id reports the copied directory.id, and starts on an empty directory',
  inCluster(async (cluster) => {
    await cluster.startWith('b4')
    const path = `${DATA}/meta.properties`
    const original = await cluster.simulation.host('b4').doors.disk.readFile(path, 4096)
    const edited = Buffer.from(original).toString().replace('node.id=4', 'node.id=5')
    const clone = cluster.simulation.host('b5')
    clone.volume.makeDirectories(DATA)
    await replaceFile(clone.doors.disk, DATA, 'meta.properties', Buffer.from(edited))
    await expect(cluster.start('b5')).rejects.toThrow(
      /directory\.id=\S+ .+ is registered for broker 4\. If it is a copy, give this broker a new, empty directory/,
    )
    await cluster.wipe('b5')
    await cluster.start('b5')
    expect(await cluster.unfenced('b5')).toEqual([4, 5])
  }),
)

test(
  'two brokers that advertise the same address log it at startup and when replication fails',
  inCluster(async (cluster) => {
    await cluster.startWith('b4')
    await cluster.start('b5', `${STATIC_VOTERS}\nadvertised.listeners=PLAINTEXT://b4:9092`)
    const conflict = 'brokers 4, 5 advertise the same address, PLAINTEXT://b4:9092'
    expect(cluster.logged).toContainEqual(expect.stringContaining(`b5: ${conflict}`))
    for (const name of ['a', 'b', 'c', 'd']) await cluster.create('b4', name, 2)
    await cluster.sleep(20_000)
    expect(cluster.logged).toContainEqual(
      expect.stringContaining(`b4: cannot replicate partition: ${conflict}`),
    )
  }),
)
