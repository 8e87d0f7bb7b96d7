import type { ClientConnection } from '@samsa/client'
import { metadataApi, metadataRequest } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { withSasl } from './support/sasl-world.ts'

const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const

async function isServed(connection: ClientConnection): Promise<boolean> {
  const asked = connection.send(metadataApi, 12, metadataRequest({ topics: [] }))
  return (await asked.catch(() => undefined))?.brokers.length === 1
}

test(
  'a user is served after a login with any enabled mechanism, and not without one',
  withSasl(async (world) => {
    for (const mechanism of MECHANISMS) {
      expect(await isServed(await world.connect(world.login(mechanism)))).toBe(true)
    }
    expect(await isServed(await world.connect())).toBe(false)
    expect(world.logged.join()).toContain('Metadata came before a login')
  }),
)
