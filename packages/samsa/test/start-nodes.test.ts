import { createServer, type Server } from 'node:net'
import { once } from 'node:events'
import { expect, test } from 'vitest'
import { RestartableNode } from '../src/testing/restartable-node.ts'
import { NodeAddresses } from '../src/testing/node-addresses.ts'
import { resolveSettings } from '../src/testing/settings.ts'
import { startNodes } from '../src/testing/start-nodes.ts'
import { MemoryStorage } from '../src/testing/storage.ts'

/** Simulates another process that binds one of the controller ports after it was chosen, on the first attempt only. */
class ContestedAddresses extends NodeAddresses {
  times = 0
  readonly rival: Server = createServer()

  override async chooseControllerPorts(): Promise<void> {
    await super.chooseControllerPorts()
    if (this.times++ > 0) return
    const [, port] = /CONTROLLER:\/\/127\.0\.0\.1:(\d+)/.exec(this.propertiesOf(2, ''))!
    await once(this.rival.listen(Number(port), '127.0.0.1'), 'listening')
  }
}

test('controller ports are chosen again if another process has taken one', async () => {
  const settings = resolveSettings({ brokers: 3 })
  const nodeAddresses = new ContestedAddresses(settings.ids, 0)
  const nodes = settings.ids.map(
    (id) =>
      new RestartableNode({
        id,
        settings,
        nodeAddresses,
        storage: new MemoryStorage(settings.clock, 1e8),
      }),
  )
  await startNodes(nodes, nodeAddresses)
  expect(nodeAddresses.times).toBe(2)
  await Promise.all(nodes.map((node) => node.end((running) => running.abandon())))
  nodeAddresses.rival.close()
})
