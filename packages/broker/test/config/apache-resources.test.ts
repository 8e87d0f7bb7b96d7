import { expect, test } from 'vitest'
import { loadStaticConfig } from '@samsa/config'
import { resourcesSession } from './support/apache.ts'
import { alter, describe, list, replace } from './support/apache-replay.ts'
import { ConfigClient } from './support/config-client.ts'

const session = resourcesSession()

test('group, client metrics, logger and AlterConfigs requests match a recording of Apache Kafka', () => {
  const startup = loadStaticConfig({ propertiesText: session.properties })
  if (!startup.ok) throw new AggregateError(startup.failure)
  const client = new ConfigClient({ startup: startup.value })
  client.cluster.registerBroker()
  for (const step of session.steps) {
    if ('topics' in step) for (const name of step.topics) client.cluster.createTopic(name)
    else if ('alter' in step) {
      expect.soft(alter(client, step), JSON.stringify(step.alter)).toEqual(step.result)
    } else if ('replace' in step) {
      expect.soft(replace(client, step), JSON.stringify(step.replace)).toEqual(step.result)
    } else if ('list' in step) {
      expect.soft(list(client, step), JSON.stringify(step.list)).toEqual(step.result)
    } else {
      expect.soft(describe(client, step), JSON.stringify(step.describe)).toEqual(step.result)
    }
  }
})
