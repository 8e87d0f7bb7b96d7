import { entryLogger, NamedLoggers } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { loggerNames, loneNodeConfig, resourceType } from '@samsa/config'
import type { MetadataDelta, MetadataImage } from '@samsa/metadata'
import { expect, onTestFinished, test } from 'vitest'
import { DynamicListeners } from '../../src/node/dynamic-listeners.ts'
import { LayeredNodeConfig } from '../../src/node/layered-node-config.ts'

const FIXED = 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0'
const MAP = 'listener.security.protocol.map'
const PROTOCOLS = 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT'

/** Dynamic listeners whose stored configs skip validation, as those that Apache Kafka has written do. */
function setUp(): {
  listeners: DynamicListeners
  store: (values: Readonly<Record<string, string>>) => void
  reasons: string[]
} {
  const reasons: string[] = []
  const logger = entryLogger('error', (entry) => reasons.push(JSON.stringify(entry)))
  const startup = loneNodeConfig({ logDir: '/data', overrides: [`listeners=${FIXED}`] })
  const config = new LayeredNodeConfig(startup, logger)
  let stored = new Map<string, string>()
  const of = (_type: number, name: string): unknown => (name === '1' ? stored : new Map())
  const image = { configs: { of } } as unknown as MetadataImage
  const delta = {
    configs: [{ type: resourceType.broker, name: '1' }],
    topics: { deleted: [] },
  } as unknown as MetadataDelta
  const listeners = new DynamicListeners({
    security: { sasl: undefined },
    config,
    doors: createNodeDoors(),
    loggers: new NamedLoggers(logger, loggerNames),
    credentials: () => image,
    image: () => image,
    watched: { certificates: [], logins: [] },
  })
  onTestFinished(() => listeners.close())
  const store = (values: Readonly<Record<string, string>>): void => {
    stored = new Map(Object.entries(values))
    config.publish(delta, image)
    listeners.publish(delta, image)
  }
  return { listeners, store, reasons }
}

const register = (): Promise<boolean> => Promise.resolve(true)
const remove = (): Promise<void> => Promise.resolve()

test('a listener stays closed while one of its stored security configs is ignored', async () => {
  const { listeners, store, reasons } = setUp()
  const ignored = 'listener.name.new.plain.sasl.jaas.config'
  store({
    listeners: `${FIXED},NEW://127.0.0.1:0`,
    [MAP]: `${PROTOCOLS},NEW:SASL_PLAINTEXT`,
    'listener.name.new.sasl.enabled.mechanisms': 'PLAIN',
    [ignored]: 'com.example.DirectoryLoginModule required;',
  })
  await listeners.start({ add: () => Promise.resolve(), remove, register })
  expect(listeners.config.listeners.map(({ name }) => name)).not.toContain('NEW')
  expect(reasons).toEqual([expect.stringContaining(`${ignored} has an unsupported value`)])
})

test('a listener that a second change removes before it is bound never opens', async () => {
  const { listeners, store } = setUp()
  const map = { [MAP]: `${PROTOCOLS},ONE:PLAINTEXT,TWO:PLAINTEXT` }
  store({ ...map, listeners: `${FIXED},ONE://127.0.0.1:0,TWO://127.0.0.1:0` })
  const added: string[] = []
  await listeners.start({
    add: ({ name }) => {
      added.push(name)
      store({ ...map, listeners: `${FIXED},ONE://127.0.0.1:0` })
      return Promise.resolve()
    },
    remove,
    register,
  })
  expect(added).toEqual(['ONE'])
})
