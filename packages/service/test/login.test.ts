import { silentLogger } from '@samsa/base'
import { ClientError } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { CountingRandom, ManualClock } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { LoginCache } from '../src/login/login-cache.ts'
import type { LoginError } from '../src/login/login-error.ts'

/** Builds a cache of two logins over a Kafka that rejects the users whose names start with `wrong`. */
function setUp() {
  const clock = new ManualClock()
  const kafka = {
    isDown: false,
    logins: 0,
    closed: [] as string[],
    hasStreams: false,
    streamFailures: [] as string[],
  }
  const settings = {
    service: 'bridge',
    passwordMechanism: 'PLAIN',
    acceptsTokens: false,
    subjectClaim: 'sub',
    loginsMax: 2,
    recheckMs: 60_000,
  }
  const cache = new LoginCache(settings, {
    clock,
    random: new CountingRandom(),
    logger: silentLogger,
    logIn: async ({ username }) => {
      kafka.logins++
      if (kafka.isDown) throw new ClientError('CLIENT_DISCONNECTED', 'down')
      if (!username!.startsWith('wrong')) return
      throw new ClientError(
        'CLIENT_AUTHENTICATION_FAILED',
        'wrong',
        ErrorCode.SASL_AUTHENTICATION_FAILED,
      )
    },
    createClients: ({ username }) => ({ close: async () => void kafka.closed.push(username!) }),
    streams: {
      hasStreams: () => kafka.hasStreams,
      fail: (_, error) => kafka.streamFailures.push((error as LoginError).kind),
    },
  })
  const logIn = (user: string, address = 'a'): Promise<string> =>
    Promise.try(() => cache.authenticate(`Basic ${btoa(`${user}:password`)}`, address)).then(
      () => 'ok',
      ({ kind }: LoginError) => kind,
    )
  return { clock, kafka, logIn }
}

test('Kafka verifies credentials once per interval, also for concurrent requests', async () => {
  const { clock, kafka, logIn } = setUp()
  await Promise.all([logIn('one'), logIn('one')])
  await clock.advance(59_000)
  expect([await logIn('one'), kafka.logins]).toEqual(['ok', 1])
  await clock.advance(1000)
  kafka.isDown = true
  expect([await logIn('one'), kafka.logins]).toEqual(['unavailable', 2])
})

test('a full cache drops only a login that is not in use, and idle logins expire', async () => {
  const { clock, kafka, logIn } = setUp()
  expect([await logIn('one'), await logIn('two'), await logIn('three')]).toEqual([
    'ok',
    'ok',
    'tooMany',
  ])
  await clock.advance(31_000)
  expect([await logIn('wrong'), kafka.closed]).toEqual(['unauthenticated', []])
  expect([await logIn('one'), await logIn('three'), kafka.closed]).toEqual(['ok', 'ok', ['two']])
  await clock.advance(302_000)
  expect(kafka.closed).toEqual(['two', 'one', 'three'])
})

test('a flood of wrong passwords is slowed down, and keeps out neither known users nor other addresses', async () => {
  const { clock, kafka, logIn } = setUp()
  await logIn('one')
  await clock.advance(60_000)
  const flood = Array.from({ length: 1000 }, (_, at) => logIn(`wrong${at}`))
  expect([await flood.at(-1), await logIn('one')]).toEqual(['unavailable', 'ok'])
  const fromElsewhere = logIn('two', 'b')
  await clock.advance(1000)
  expect(await fromElsewhere).toBe('ok')
  expect(kafka.logins).toBeLessThan(50)
})

test('streams outlast a short outage of Kafka, but not three intervals without a check', async () => {
  const { clock, kafka, logIn } = setUp()
  await logIn('one')
  kafka.hasStreams = kafka.isDown = true
  await clock.advance(170_000)
  expect(kafka.streamFailures).toEqual([])
  await clock.advance(15_000)
  expect(kafka.streamFailures).toEqual(['unavailable'])
})
