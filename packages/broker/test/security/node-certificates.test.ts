import { mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { entryLogger, type TlsIdentity } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { loneNodeConfig } from '@samsa/config'
import { emptyImage } from '@samsa/metadata'
import { createAuthority, issueCertificate } from '@samsa/security/issuing'
import { ManualClock } from '@samsa/testkit/by-hand'
import { expect, onTestFinished, test } from 'vitest'
import { LayeredNodeConfig } from '../../src/node/layered-node-config.ts'
import { NodeCertificates } from '../../src/security/tls/node-certificates.ts'

const DAY_MS = 86_400_000
const nowMs = Date.now()
const authority = createAuthority({ subject: { CN: 'authority' }, nowMs })
const issued = (CN = 'node', issuer = authority): TlsIdentity =>
  issueCertificate(issuer, { subject: { CN }, hosts: [CN], nowMs, days: 200 })
const pemOf = ({ chain, key }: TlsIdentity): string => [key, ...chain].join('\n')

/** A node whose stores are symbolic links, as in a pod. */
async function mounted(overrides: readonly string[] = []) {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-certificates-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const swap = (store: string, text: string): void => {
    const target = join(mkdtempSync(join(folder, 'data-')), store)
    writeFileSync(target, text)
    symlinkSync(target, join(folder, 'next'))
    renameSync(join(folder, 'next'), join(folder, store))
  }
  swap('keystore', pemOf(issued()))
  swap('truststore', authority.chain[0]!)
  const stores = ['keystore', 'truststore'].flatMap((store) => [
    `ssl.${store}.type=PEM`,
    `ssl.${store}.location=${join(folder, store)}`,
  ])
  const listeners = [
    'listeners=INNER://localhost:0,CONTROLLER://localhost:0',
    'inter.broker.listener.name=INNER',
    'listener.security.protocol.map=INNER:SASL_SSL,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms=PLAIN',
    'sasl.mechanism.inter.broker.protocol=PLAIN',
    'listener.name.inner.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";',
  ]
  const startup = loneNodeConfig({
    logDir: folder,
    overrides: [...listeners, ...stores, ...overrides],
  })
  const clock = new ManualClock()
  // OpenSSL goes by the machine's clock.
  clock.standStill(nowMs - clock.wallMs())
  const lines: string[] = []
  const logger = entryLogger('warn', ({ fields, message }) =>
    lines.push(`${message} ${JSON.stringify(fields)}`),
  )
  const certificates = new NodeCertificates({
    ...createNodeDoors(),
    clock,
    logger,
    config: new LayeredNodeConfig(startup, logger),
  })
  await certificates.follow({ image: () => emptyImage, subscribe: () => {} })
  const look = async (afterMs = 5000): Promise<void> => {
    clock.standStill(afterMs)
    await clock.advance(0)
    await expect.poll(() => clock.timerCount, { interval: 5 }).toBe(1)
  }
  const serves = ({ key }: TlsIdentity): boolean =>
    [certificates.ofListener('INNER')!.settings(), certificates.toListener('INNER')!()].every(
      ({ identity }) => identity?.key === key,
    )
  return { certificates, lines, look, serves, swap }
}

test('a swapped keystore is taken up; a half-written one leaves the old certificate and one warning', async () => {
  const { lines, look, serves, swap } = await mounted()
  const [second, third] = [issued(), issued()]
  swap('keystore', pemOf(second))
  await look()
  swap('keystore', pemOf(third).slice(0, 400))
  await look()
  await look()
  expect(serves(second)).toBe(true)
  expect(lines).toEqual([expect.stringMatching(/the old ones stay.*ssl.keystore.location/)])
  swap('keystore', pemOf(third))
  await look()
  expect(serves(third)).toBe(true)
})

test('names may change where that is allowed', async () => {
  const { look, serves, swap } = await mounted([
    'ssl.allow.dn.changes=true',
    'ssl.allow.san.changes=true',
  ])
  const renamed = issued('other')
  swap('keystore', pemOf(renamed))
  await look()
  expect(serves(renamed)).toBe(true)
})

test('the authority between brokers is replaced in three steps, not in one', async () => {
  const { lines, look, serves, swap } = await mounted()
  const next = createAuthority({ subject: { CN: 'next' }, nowMs })
  const renewed = issued('node', next)
  const step = (identity: TlsIdentity, ...trusted: TlsIdentity[]): Promise<void> => {
    swap('keystore', pemOf(identity))
    swap('truststore', trusted.flatMap(({ chain }) => chain).join('\n'))
    return look()
  }
  await step(renewed, next)
  expect(serves(renewed)).toBe(false)
  await step(issued(), authority, next)
  await step(renewed, authority, next)
  await step(renewed, next)
  expect(serves(renewed)).toBe(true)
  expect(lines).toEqual([expect.stringContaining('add a new authority to all truststores first')])
})

test('the log warns before a certificate expires, and says when it has', async () => {
  const { lines, look } = await mounted()
  for (const days of [185, 2, 0.5, 13]) await look(days * DAY_MS)
  expect(lines).toEqual([
    expect.stringContaining('expires soon'),
    expect.stringContaining('has expired'),
  ])
})

test('the share of time for handshakes reaches the listener', async () => {
  const { certificates } = await mounted(['samsa.ssl.handshake.time.percent=50'])
  expect(certificates.ofListener('INNER')!.handshakeShare).toBe(0.5)
})

test.each([
  ['ssl.client.auth', 'none', 1],
  ['listener.name.inner.ssl.client.auth', 'required', 0],
])('%s=required means %s on a SASL_SSL listener', async (key, clientAuth, warnings) => {
  const { certificates, lines } = await mounted([`${key}=required`])
  expect(certificates.ofListener('INNER')!.settings().clientAuth).toBe(clientAuth)
  expect(lines).toHaveLength(warnings)
})
