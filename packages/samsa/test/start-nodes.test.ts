import { createServer, type Server } from 'node:net'
import { once } from 'node:events'
import { expect, test } from 'vitest'
import { NodeLives } from '../src/testing/node-lives.ts'
import { Places } from '../src/testing/places.ts'
import { settingsOf } from '../src/testing/settings.ts'
import { startNodes } from '../src/testing/start-nodes.ts'
import { MemoryStorage } from '../src/testing/storage.ts'

/** Simulates another process that takes one of the first chosen controller ports. */
class ContestedPlaces extends Places {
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
  const settings = settingsOf({ brokers: 3 })
  const places = new ContestedPlaces(settings.ids, 0)
  const nodes = settings.ids.map(
    (id) =>
      new NodeLives({ id, settings, places, storage: new MemoryStorage(settings.clock, 1e8) }),
  )
  await startNodes(nodes, places)
  expect(places.times).toBe(2)
  await Promise.all(nodes.map((node) => node.end((running) => running.abandon())))
  places.rival.close()
})
