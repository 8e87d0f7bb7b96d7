import { X509Certificate } from 'node:crypto'
import { getCiphers } from 'node:tls'
import type { TlsIdentity } from '@samsa/base'
import { describe, expect, test } from 'vitest'
import {
  clientProperties,
  principalMapping,
  readTlsSettings,
  type TlsRole,
  whyUntrusted,
} from '../src/index.ts'
import {
  type CertificateOptions,
  createCa,
  issueIntermediateCa,
  issueCertificate,
  renewCa,
  type Subject,
} from '../src/issuing/index.ts'

const DAY_MS = 86_400_000
const nowMs = Date.UTC(2030, 0, 10)
const root = createCa({ subject: { CN: 'root' }, nowMs })
const middle = issueIntermediateCa(root, { subject: { CN: 'middle' }, nowMs })
const issue = (options?: Partial<CertificateOptions>) =>
  issueCertificate(middle, { subject: { CN: 'node' }, nowMs, ...options })
const node = issue()
const past = { nowMs: nowMs - 9 * DAY_MS, days: 1 }

const propertiesOf = (given: object) => clientProperties(new Map(Object.entries(given)))
const inline = ({ key, chain }: TlsIdentity, lineEnd = '\n') => ({
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': key.replaceAll('\n', lineEnd),
  'ssl.keystore.certificate.chain': chain.join('').replaceAll('\n', lineEnd),
})
const read = (given: object, role: TlsRole = 'server') =>
  readTlsSettings(propertiesOf({ ...inline(node), ...given }), role, {
    nowMs,
    readFile: () => Promise.reject(new Error('no files')),
  })

describe('ssl.* properties', () => {
  test.for(['\r\n', ' ', '', '\\n'])(
    'PEM is read with %j between its lines, and its chain put in order',
    async (lineEnd) => {
      expect(
        (await read(inline({ ...node, chain: node.chain.toReversed() }, lineEnd))).identity,
      ).toEqual(node)
    },
  )

  test.for([
    [{}, 'client', { versions: ['TLSv1.2', 'TLSv1.3'], checksHostName: true, trusted: undefined }],
    [{ 'ssl.endpoint.identification.algorithm': ' ' }, 'client', { checksHostName: false }],
    [{ 'ssl.client.auth': 'required ' }, 'server', { clientAuth: 'required' }],
    [{ 'ssl.enabled.protocols': 'TLSv1.2, TLSv1.1,TLSv1' }, 'server', { versions: ['TLSv1.2'] }],
    [{ 'ssl.protocol': 'TLSv1.2' }, 'client', { versions: ['TLSv1.2'] }],
    [{ 'ssl.protocol': 'TLSv1.2' }, 'server', { versions: ['TLSv1.2', 'TLSv1.3'] }],
    [
      { 'ssl.cipher.suites': 'TLS_AES_256_GCM_SHA384,SSL_RSA_WITH_RC4_128_SHA' },
      'server',
      { versions: ['TLSv1.3'], cipherSuites: ['TLS_AES_256_GCM_SHA384'] },
    ],
  ] as const)('%j gives a %s %j', async ([given, role, expected]) => {
    expect(await read(given, role)).toMatchObject(expected)
  })

  test.for([
    ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'ECDHE-RSA-AES128-GCM-SHA256'],
    ['TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-ECDSA-CHACHA20-POLY1305'],
    ['TLS_RSA_WITH_AES_256_CBC_SHA', 'AES256-SHA'],
  ] as const)("%s is OpenSSL's %s", async ([java, name]) => {
    expect((await read({ 'ssl.cipher.suites': java })).cipherSuites).toEqual([name])
    expect(getCiphers()).toContain(name.toLowerCase())
  })

  test.for([
    [
      /^ssl.keystore.certificate.chain: .*"CN=node", which expired at 2030-01-02/,
      inline(issue(past)),
    ],
    [/chain: .*not valid before 2030-01-10T23/, inline(issue({ nowMs: nowMs + DAY_MS }))],
    [/chain: .*no certificate that matches the private key/, { 'ssl.keystore.key': issue().key }],
    [
      /chain: .*"CN=root" did not sign "CN=node"/,
      inline({ ...node, chain: node.chain.toSpliced(1, 1) }),
    ],
    [/chain: .*truncated/, { 'ssl.keystore.certificate.chain': node.chain.join('').slice(0, -99) }],
    [/^ssl.keystore.key: .*backslash/, { 'ssl.keystore.key': node.key.split('\n')[0] }],
    [/^ssl.keystore.key: .*2 private keys/, { 'ssl.keystore.key': node.key + root.key }],
    [/^ssl.keystore.key: required when/, { 'ssl.keystore.key': '' }],
    [/^ssl.keystore.location: a TLS listener needs/, inline({ key: '', chain: [] })],
    [/^ssl.keystore.location: .*not both/, { 'ssl.keystore.location': 'file' }],
    [/^ssl.truststore.location: the value must be a path/, { 'ssl.truststore.location': node.key }],
    [/^ssl.keystore.password: remove this key/, { 'ssl.keystore.password': 'secret' }],
    [/^ssl.keystore.type: must be PEM/, { 'ssl.keystore.type': 'JKS' }],
    [/^ssl.client.auth: "true"/, { 'ssl.client.auth': 'true' }],
    [/^ssl.enabled.protocols: versions before/, { 'ssl.enabled.protocols': 'TLSv1.1' }],
    [/^ssl.cipher.suites: unknown cipher suite "HIGH"/, { 'ssl.cipher.suites': 'HIGH' }],
    [/^ssl.cipher.suites: none/, { 'ssl.cipher.suites': 'SSL_RSA_WITH_RC4_128_SHA' }],
    [/^ssl.engine.factory.class: /, { 'ssl.engine.factory.class': 'com.example.Engines' }],
  ] as const)('an error names its key: %s', async ([message, given]) => {
    await expect(read(given)).rejects.toThrow(message)
  })
})

describe('trust', () => {
  test('any certificate of a chain may be trusted, as may a renewed CA', () => {
    for (const pem of [...node.chain, ...renewCa(middle, { nowMs }, root).chain]) {
      expect(whyUntrusted(node, [pem], 'server', nowMs)).toBeUndefined()
    }
  })

  test.for([
    ['not signed by any CA', node, createCa({ subject: { CN: 'root' }, nowMs })],
    ['in the truststore expired', node, renewCa(root, past)],
    ['usage clientAuth', issue({ usages: ['server'] }), root],
  ] as const)('a rejection gives its reason: %s', ([reason, identity, { chain }]) => {
    expect(whyUntrusted(identity, chain, 'client', nowMs)).toContain(reason)
  })

  test('nothing is issued for invalid options or by a certificate that is not a CA', () => {
    for (const options of [
      { hosts: ['a:9092'] },
      { hosts: ['1.2.3.400'] },
      { hosts: [''] },
      { days: 0 },
    ]) {
      expect(() => issue(options)).toThrow(RangeError)
    }
    expect(() => issueCertificate(node, { subject: { CN: 'a' }, nowMs })).toThrow('not a CA')
    expect(() => renewCa(middle, { nowMs })).toThrow('requires its issuer')
  })
})

describe('principals', () => {
  const certificateOf = (subject: Subject) =>
    new X509Certificate(issue({ subject }).chain.join('')).raw
  const mapping = (rules: string) =>
    principalMapping(propertiesOf({ 'ssl.principal.mapping.rules': rules }))
  const duke = certificateOf({ CN: 'Duke.K', OU: 'Ops', O: 'Shop, Inc' })

  // The expected principal names are those that Apache Kafka 4.3.1 produces for these mapping rules.
  test.for([
    ['DEFAULT', 'CN=Duke.K,OU=Ops,O=Shop\\, Inc'],
    ['RULE:^CN=(.*?),OU=Dev.*$/$1/ ,\n RULE:^CN=(.*?),OU=(.*?),.*$/$1@$2/L,DEFAULT', 'duke.k@ops'],
    [String.raw`RULE:^.*[Cc][Nn]=([\w-.]*).*$/$1/U`, 'DUKE.K'],
    [String.raw`RULE:.*,O\=((\\,|[^,])+)/a\/$1\$/`, 'a/Shop\\, Inc$'],
    ['RULE:(?i)^cn=(?<name>[a-z]{1,9})\\Q.k,\\E.*/${name}/', 'Duke'],
    [String.raw`RULE:\ACN=(\p{Alpha}+)\S+\s.*\z/$12$4/`, 'Duke2$4'],
    ['RULE:CN=(.*?)/x$0/', 'xCN=Duke.K,OU=Ops,O=Shop\\, Inc'],
    ['RULE:.*/all/', 'allall'],
    ['RULE:CN=Duke|x/partial/', undefined],
    ['RULE:(?i)CN=[^d].*/x/', undefined],
    ['', undefined],
  ] as const)('%j gives %j', ([rules, name]) => {
    expect(mapping(rules)(duke)).toBe(name)
  })

  test.for([
    'default',
    'RULE:a/b',
    'RULE:a/b/LU',
    'RULE:(/b/',
    'RULE:a)(b/c/',
    'RULE:a/$1/',
    'RULE:a*+/b/',
    'RULE:[a&&b]/c/',
    'RULE:[a[b]]/c/',
    'RULE:(?x)a/b/',
  ])('%s is rejected', (rules) => {
    expect(() => mapping(rules)).toThrow(/^ssl.principal.mapping.rules: /)
  })

  test('(?i) does not match the Kelvin sign as K', () => {
    expect(mapping('RULE:(?i)CN=kafka/admin/')(certificateOf({ CN: '\u212Aafka' }))).toBeUndefined()
  })

  test('a subject that is too long, truncated or invalid UTF-8 has no principal', () => {
    const garbled = Uint8Array.from(duke).with(duke.indexOf('Duke'), 0xff)
    for (const certificate of [
      certificateOf({ CN: 'a'.repeat(3000) }),
      duke.subarray(0, 150),
      garbled,
    ]) {
      expect(mapping('DEFAULT')(certificate)).toBeUndefined()
    }
  })
})
