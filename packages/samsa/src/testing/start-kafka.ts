import { NodeNet } from '@samsa/base/node'
import { addUsers } from '@samsa/cli/local'
import type * as api from '../../types/testing.d.ts'
import { starting } from '../start-failure.ts'
import { Cluster } from './cluster.ts'
import { Leftovers } from './leftovers.ts'
import { NodeLives } from './node-lives.ts'
import { Places } from './places.ts'
import { holdingProcess } from './process-hold.ts'
import { settingsOf } from './settings.ts'
import { startNodes } from './start-nodes.ts'
import { storagesFor } from './storage.ts'
import { TestKafka } from './test-kafka.ts'
import { newTopicOf } from './topic-options.ts'

const leftovers = new Leftovers()

export const startKafka: typeof api.startKafka = (options = {}) => holdingProcess(start(options))

async function start(options: api.KafkaOptions): Promise<api.TestKafka> {
  const settings = settingsOf(options)
  const topics = Object.entries(options.topics ?? {}).map(([name, it]) => newTopicOf(name, it))
  const places = new Places(settings.ids, options.port ?? 0, settings.security)
  const storages = storagesFor(settings, leftovers)
  const nodes = settings.ids.map(
    (id, index) => new NodeLives({ id, settings, places, storage: storages[index]! }),
  )
  await starting(startNodes(nodes, places))
  const kafka = new TestKafka(new Cluster(settings, nodes))
  try {
    await kafka.prepare(topics)
    const { clock, random, security } = settings
    if (security !== undefined) {
      const net = new NodeNet({ holdsProcess: false })
      await addUsers(
        security,
        nodes.map(({ address }) => address),
        { clock, net, random },
      )
    }
    return kafka
  } catch (error) {
    await kafka.stop()
    throw error
  }
}
