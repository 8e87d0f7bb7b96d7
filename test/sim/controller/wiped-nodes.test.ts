import { ErrorCode } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { CONTROLLERS, inCluster } from '../support/role-cluster.ts'

test(
  'a wiped voter that lists only itself does not disturb the other voters, and logs that once per start',
  inCluster(async (cluster) => {
    await cluster.startWith('b4')
    await cluster.create('b4', 't')
    const active = await cluster.activeController('b4')
    const wiped = CONTROLLERS.find((name) => name !== active)!
    await cluster.wipe(wiped)
    for (let starts = 0; starts < 4; starts++) {
      const node = await cluster.start(wiped, `controller.quorum.voters=${wiped[1]}@${wiped}:9093`)
      await cluster.sleep(3000)
      await node.stop()
    }
    expect(await cluster.create(active, 't')).toBe(ErrorCode.TOPIC_ALREADY_EXISTS)
    expect(cluster.logged.filter((line) => line.includes('acts as a voter'))).toHaveLength(4)
    await cluster.wipe(wiped)
    await cluster.start(wiped)
  }),
)

test(
  'a wiped broker advises declaring its directory lost only for partitions without another replica',
  inCluster(async (cluster) => {
    const startWiped = async (): Promise<string> => {
      await cluster.sleep(1000)
      await cluster.wipe('b4')
      await cluster.start('b4')
      return cluster.logged.splice(0).join('\n')
    }
    const [, other] = await cluster.startWith('b4', 'b5')
    await cluster.create('b4', 'shared', 2)
    const logged = await startWiped()
    expect(logged).not.toContain('samsa.lost.log.dirs')
    expect(logged).toContain('copied from their leader')
    await other!.stop()
    await cluster.create('b4', 'own')
    expect(await startWiped()).toContain('discard their records by setting samsa.lost.log.dirs=')
  }),
)
