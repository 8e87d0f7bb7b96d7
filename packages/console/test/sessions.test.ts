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

const jwt = (claims: object): string =>
  `e30.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.c2ln`

async function readSentToken({ sasl }: OidcTokens): Promise<string | undefined> {
  const message = await sasl.begin('broker').respond(new Uint8Array())
  return /Bearer ([\w.-]+)/.exec(Buffer.from(message!).toString())?.[1]
}

test('brokers get an access token that is a JWT, and not the ID token', async () => {
  const response = { access_token: jwt({ aud: 'kafka' }), id_token: jwt({ aud: 'console' }) }
  const provider = { refresh: async () => undefined, revoke: async () => {} }
  const tokens = new OidcTokens(provider, new ManualClock(), response)
  expect(await readSentToken(tokens)).toBe(response.access_token)
})

test('with opaque access tokens, brokers get the ID token, which is renewed by its own lifetime', async () => {
  const clock = new ManualClock()
  const respond = () => ({
    access_token: 'ya29.opaque',
    expires_in: 24 * 3600,
    id_token: jwt({ exp: (clock.wallMs() + HOUR_MS) / 1000 }),
  })
  const refresh = vi.fn<TokenProvider['refresh']>(async () => respond())
  const revoke = vi.fn<TokenProvider['revoke']>()
  const tokens = new OidcTokens({ refresh, revoke }, clock, {
    ...respond(),
    refresh_token: 'first',
  })
  expect(await readSentToken(tokens)).toBe(respond().id_token)
  await clock.advance(HOUR_MS)
  const renewed = respond().id_token
  expect(await readSentToken(tokens)).toBe(renewed)

  refresh.mockResolvedValue({ access_token: 'ya29.opaque', refresh_token: 'second' })
  await clock.advance(HOUR_MS / 2)
  await tokens.ensureValid()
  await clock.advance(HOUR_MS / 4)
  expect(await readSentToken(tokens)).toBe(renewed)
  await clock.advance(HOUR_MS / 4)
  await expect(tokens.ensureValid()).rejects.toMatchObject({
    kind: 'unauthenticated',
    message: expect.stringContaining('the login provider did not renew the ID token'),
  })
  await tokens.revoke()
  expect([refresh.mock.calls.length, revoke.mock.calls]).toEqual([2, [['second']]])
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
