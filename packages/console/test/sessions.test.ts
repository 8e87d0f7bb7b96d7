import type { HttpRequest } from '@samsa/service/http'
import { ManualClock } from '@samsa/testkit/by-hand'
import { expect, test, vi } from 'vitest'
import { OidcTokens, type TokenProvider } from '../src/api/frame/oidc-tokens.ts'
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

test('tokens outlast an outage of the provider, are renewed once for all requests, and end when it refuses', async () => {
  const clock = new ManualClock()
  const refresh = vi.fn<TokenProvider['refresh']>().mockRejectedValue(new Error('down'))
  const response = { access_token: 'access', expires_in: 3600 }
  const tokens = new OidcTokens({ refresh, revoke: async () => {} }, clock, {
    ...response,
    refresh_token: 'refresh',
  })
  await clock.advance(HOUR_MS / 2)
  await tokens.ensureValid()
  await clock.advance(HOUR_MS)
  await expect(tokens.ensureValid()).rejects.toMatchObject({ kind: 'unavailable' })

  refresh.mockReset().mockResolvedValueOnce(response)
  await clock.advance(HOUR_MS)
  await Promise.all([tokens.ensureValid(), tokens.ensureValid()])
  await clock.advance(HOUR_MS)
  await expect(tokens.ensureValid()).rejects.toMatchObject({ kind: 'unauthenticated' })
  expect(refresh.mock.calls).toEqual([['refresh'], ['refresh']])
})
