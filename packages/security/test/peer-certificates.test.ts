import { createPrivateKey, createPublicKey, randomBytes, sign, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import type { TlsIdentity, TlsSettings } from '@samsa/base'
import { NodeNet } from '@samsa/base/node'
import { describe, expect, onTestFinished, test } from 'vitest'
import { tags } from '../src/der/tags.ts'
import { der, oid, sequence, time } from '../src/der/write.ts'
import { ANY_USAGE_OID, extensionOids, subjectOf, usageOids } from '../src/der/x509.ts'
import { clientProperties, readTlsSettings, type TlsRole } from '../src/index.ts'
import { createKey } from '../src/issuing/certificates.ts'
import { encodeHost, encodeSubject } from '../src/issuing/names.ts'

const DAY_MS = 86_400_000
const nowMs = Date.now()
const TRUE = der(tags.boolean, Buffer.of(0xff))

const extension = (id: string, value: Buffer, ...critical: Buffer[]): Buffer =>
  sequence(oid(id), ...critical, der(tags.octetString, value))
const keyUsage = (bits: number): Buffer =>
  extension(extensionOids.keyUsage, der(tags.bitString, Buffer.of(0, bits)))
const usage = (id: string): Buffer => extension(extensionOids.extendedKeyUsage, sequence(oid(id)))
const isCa = (...pathLength: number[]): Buffer =>
  extension(
    extensionOids.basicConstraints,
    sequence(TRUE, ...pathLength.map((each) => der(tags.integer, Buffer.of(each)))),
  )
const dnsName = (name: string): Buffer => der(tags.implicit + 2, Buffer.from(name))
const names = (...each: Buffer[]): Buffer =>
  extension(extensionOids.alternativeNames, sequence(...each))

interface Options {
  readonly by?: TlsIdentity
  /** The certificate's extensions. Without them, it is an X.509 version 1 certificate. */
  readonly extensions?: readonly Buffer[]
  readonly key?: string
  readonly isExpired?: boolean
  readonly isSha1?: boolean
}

/** Builds a certificate without key identifiers, optionally with defects. */
function certificate(CN: string, options: Options = {}): TlsIdentity {
  const { by, extensions = [], isExpired = false, isSha1 = false, key = createKey() } = options
  const name = encodeSubject({ CN })
  const algorithm = sequence(oid(isSha1 ? '1.2.840.10045.4.1' : '1.2.840.10045.4.3.2'))
  const inVersion3 = (part: Buffer): Buffer[] => (extensions.length > 0 ? [part] : [])
  const signed = sequence(
    ...inVersion3(der(tags.explicit, der(tags.integer, Buffer.of(2)))),
    der(tags.integer, Buffer.of(1), randomBytes(8)),
    algorithm,
    by ? subjectOf(new X509Certificate(by.chain[0]!).raw).encoded : name,
    sequence(time(nowMs - 9 * DAY_MS), time(nowMs + (isExpired ? -DAY_MS : DAY_MS))),
    name,
    createPublicKey(key).export({ type: 'spki', format: 'der' }),
    ...inVersion3(der(tags.explicit + 3, sequence(...extensions))),
  )
  const signature = sign(isSha1 ? 'sha1' : 'sha256', signed, createPrivateKey(by?.key ?? key))
  const own = new X509Certificate(
    sequence(signed, algorithm, der(tags.bitString, Buffer.of(0), signature)),
  )
  return { key, chain: [own.toString(), ...(by?.chain ?? [])] }
}

const ca = (CN: string, options: Options = {}): TlsIdentity =>
  certificate(CN, { extensions: [isCa()], ...options })
const root = ca('root')
const good = certificate('good', { by: root })

function settingsOf(role: TlsRole, trusted: readonly TlsIdentity[]): Promise<TlsSettings> {
  const given = new Map([
    ['ssl.client.auth', 'required'],
    ['ssl.keystore.type', 'PEM'],
    ['ssl.keystore.key', good.key],
    ['ssl.keystore.certificate.chain', good.chain[0]!],
    ['ssl.truststore.type', 'PEM'],
    ['ssl.truststore.certificates', trusted.map(({ chain }) => chain[0]).join('')],
  ])
  const readFile = (): Promise<never> => Promise.reject(new Error('no files'))
  return readTlsSettings(clientProperties(given), role, { nowMs, readFile })
}

describe.for(['client', 'server'] as const)("a %s's certificate", (role) => {
  async function handshake(identity: TlsIdentity, trusted: readonly TlsIdentity[]): Promise<void> {
    const peer = { ...(await settingsOf(role, [root])), identity }
    const door = new NodeNet().tls()
    if (role === 'client') await door.check(await settingsOf('server', trusted), peer)
    else await door.check(peer, await settingsOf('client', trusted))
  }
  const leaf = (by: TlsIdentity, ...extensions: Buffer[]): TlsIdentity =>
    certificate('peer', { by, extensions })
  const twin = ca('root')
  const oldTwin = certificate('root')
  const cross = ca('root', { key: root.key, by: ca('older'), isExpired: true })
  const noCa = certificate('plain', { extensions: [keyUsage(0x84)] })

  test.for([
    ['of the first of two CAs with one name', leaf(root), [root, twin]],
    ['of the second of two CAs with one name', leaf(twin), [root, twin]],
    ['of a version 1 root that shares its name', leaf(oldTwin), [root, oldTwin]],
    ['of an intermediate below the second', leaf(ca('middle', { by: twin })), [root, twin]],
    ['with anyExtendedKeyUsage', leaf(root, usage(ANY_USAGE_OID)), [root]],
    ['whose chain has an expired cross-certificate', leaf(ca('middle', { by: cross })), [root]],
    ['that is trusted itself and is not a CA', noCa, [noCa]],
  ] as const)('%s is accepted', async ([, identity, trusted]) => {
    await expect(handshake(identity, trusted)).resolves.toBeUndefined()
  })

  const otherUsage = usage(usageOids[role === 'client' ? 'server' : 'client'])
  const middle = (...extensions: Buffer[]): TlsIdentity => ca('middle', { by: twin, extensions })
  const permitted = sequence(der(tags.explicit, sequence(dnsName('example.com'))))
  const expiredTwin = ca('root', { isExpired: true })

  // In these test cases, two CAs share a name. OpenSSL therefore rejects every certificate, and the result depends
  // on Samsa's own search for a certification path.
  test.for([
    ['of a third CA with that name', leaf(ca('root'))],
    ['that has expired', certificate('peer', { by: twin, isExpired: true })],
    ['of an expired intermediate', leaf(ca('middle', { by: twin, isExpired: true }))],
    ['of an expired root', leaf(expiredTwin)],
    ['of a trusted certificate without basicConstraints', leaf(noCa)],
    ['of an intermediate without basicConstraints', leaf(middle(keyUsage(0x04)))],
    ['of a version 1 intermediate', leaf(middle())],
    ['of a CA that may not sign certificates', leaf(middle(isCa(), keyUsage(0x80)))],
    ['beyond a path length', leaf(ca('lower', { by: middle(isCa(0)) }))],
    ['of a CA for the other role', leaf(middle(isCa(), otherUsage))],
    ['for the other role', leaf(twin, otherUsage)],
    ['for key agreement only', leaf(root, keyUsage(0x08))],
    ['with an unknown critical extension', leaf(twin, extension('1.2.3', sequence(), TRUE))],
    [
      'outside name constraints',
      leaf(
        middle(isCa(), extension(extensionOids.nameConstraints, permitted)),
        names(dnsName('example.org')),
      ),
    ],
    ['signed with SHA-1', certificate('peer', { by: twin, isSha1: true })],
  ] as const)('%s is rejected', async ([, identity]) => {
    await expect(handshake(identity, [root, twin, expiredTwin, noCa])).rejects.toMatchObject({
      code: 'NET_TLS',
    })
  })
})

/** Relays bytes from one socket to another in small chunks, one chunk per event loop turn. */
async function trickle(from: Socket, to: Socket): Promise<void> {
  for await (const bytes of from as AsyncIterable<Buffer>) {
    for (let at = 0; at < bytes.length; at += 32) {
      to.write(bytes.subarray(at, at + 32))
      await setImmediate()
    }
  }
  to.end()
}

test.for([
  ['TLSv1.2', true],
  ['TLSv1.3', true],
  ['TLSv1.3', false],
] as const)(
  'in a fragmented %s handshake, the second CA with the same name is trusted: %s',
  async ([version, isTrusted]) => {
    const twin = ca('root')
    const endOf = async (role: TlsRole, by: TlsIdentity): Promise<TlsSettings> => {
      const { key, chain } = certificate('localhost', { by })
      const identity = { key, chain: chain.slice(0, 1) }
      return { ...(await settingsOf(role, [root, twin])), identity, versions: [version] }
    }
    const [ofServer, ofClient] = [
      await endOf('server', twin),
      await endOf('client', isTrusted ? twin : ca('root')),
    ]
    const net = new NodeNet()
    const outcome = Promise.withResolvers<boolean>()
    const listener = await net.listen({ host: 'localhost', port: 0, backlog: 1 }, (socket) => {
      const handshake = net.tls().accept(socket, ofServer, {
        onHello: () => void setImmediate().then(() => handshake.proceed()),
        onSecured: (secured) => {
          secured.destroy()
          outcome.resolve(true)
        },
        onFailed: () => outcome.resolve(false),
      })
    })
    const proxy = createServer({ noDelay: true }, (near) => {
      const far = connect({ ...listener.address, noDelay: true })
      void Promise.allSettled([trickle(near, far), trickle(far, near)])
    })
    await once(proxy.listen(0, 'localhost'), 'listening')
    const client = net.connect(
      { host: 'localhost', port: (proxy.address() as AddressInfo).port },
      ofClient,
    )
    client.start({ onConnect() {}, onData() {}, onEnd() {}, onClose() {} })
    onTestFinished(async () => {
      client.destroy()
      proxy.close()
      await listener.close()
    })
    expect(await outcome.promise).toBe(isTrusted)
  },
)

test.for([
  ['kafka-0.kafka', [dnsName('*.kafka')], true],
  ['a.b.svc', [dnsName('*.*.svc')], true],
  ['Kafka-1.example.com.', [dnsName('other'), dnsName('kafka-*.EXAMPLE.com')], true],
  ['::1', [encodeHost('0:0:0:0:0:0:0:1')], true],
  ['node', [encodeHost('127.0.0.1')], true],
  ['node', [dnsName('other')], false],
  ['a.b.kafka', [dnsName('*.kafka')], false],
  ['kafka', [dnsName('*')], false],
  ['a.b', [dnsName('a.*')], false],
  ['aba.kafka', [dnsName('ab*ba.kafka')], false],
  ['127.0.0.1', [dnsName('127.0.0.1')], false],
] as const)('host name %s, case %#, is checked as in Java', async ([host, given, isNamed]) => {
  const { chain } = certificate('node', { extensions: [names(...given)] })
  const { peerRules } = await settingsOf('client', [root])
  expect(peerRules!.namesHost(new X509Certificate(chain[0]!).raw, host)).toBe(isNamed)
})
