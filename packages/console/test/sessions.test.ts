import type { HttpRequest } from '@samsa/service/http'
import { ManualClock } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { Sessions } from '../src/api/frame/sessions.ts'
import type { ConsoleConfig } from '../src/config.ts'

const HOUR_MS = 3_600_000

test('a session is dropped with its credentials when it expires, without a further request', async () => {
  const clock = new ManualClock()
  const ended: string[] = []
  const config = { sessionMs: 12 * HOUR_MS, basePath: '' } as ConsoleConfig
  const sessions = new Sessions(config, clock, ({ user }) => void ended.push(user.name))
  for (const name of ['alice', 'bob']) {
    sessions.open({ name, authorization: 'secret' }, { headers: {} } as HttpRequest)
    await clock.advance(6 * HOUR_MS)
  }
  expect(ended).toEqual(['alice'])
  await clock.advance(6 * HOUR_MS)
  expect([ended, clock.timerCount]).toEqual([['alice', 'bob'], 0])
})
