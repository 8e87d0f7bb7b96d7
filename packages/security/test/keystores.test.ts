/** Tests with stores that keytool and openssl generate. */
import { execFileSync, spawnSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { Der } from '../src/der/read.ts'
import { der, sequence } from '../src/der/write.ts'
import {
  clientProperties,
  readTlsSettings,
  SecurityConfigError,
  subjectName,
} from '../src/index.ts'
import { createCa, issueIntermediateCa, issueCertificate, renewCa } from '../src/issuing/index.ts'

const prints = (command: string, argument: string, pattern: RegExp) =>
  pattern.test(spawnSync(command, [argument], { encoding: 'utf8' }).stdout ?? '')
const hasOpenSsl = prints('openssl', 'version', /^OpenSSL [3-9]/)
const hasJdk = hasOpenSsl && prints('java', '--list-modules', /jdk\.compiler/)

const nowMs = Date.now()
const root = createCa({ subject: { CN: 'root' }, nowMs })
const middle = issueIntermediateCa(root, { subject: { CN: 'middle' }, nowMs })
const identities = {
  ec: issueCertificate(middle, {
    subject: { CN: 'ec' },
    hosts: ['*.example.test', '::1'],
    usages: ['server'],
    nowMs,
  }),
  rsa: issueCertificate(middle, {
    subject: { CN: 'rsa' },
    keyType: 'rsa',
    usages: ['client'],
    nowMs,
  }),
}

const folder = mkdtempSync(join(tmpdir(), 'samsa-keystores-'))
const bytesOf = (name: string) => readFileSync(join(folder, name))
const write = (name: string, content: string) => writeFileSync(join(folder, name), content)
const openssl = (line: string, ...more: string[]) =>
  execFileSync('openssl', [...line.split(' '), ...more], { cwd: folder, stdio: 'pipe' })

function read(
  given: Record<string, string>,
  content?: Uint8Array,
  role: 'server' | 'client' = 'client',
) {
  return readTlsSettings(clientProperties(new Map(Object.entries(given))), role, {
    nowMs,
    readFile: async (name) => content ?? readFile(join(folder, name)),
  })
}
const keystore = (name: string, password = 'store-secret') => ({
  'ssl.keystore.location': name,
  'ssl.keystore.password': password,
})
const truststore = (name: string) => ({
  'ssl.truststore.location': name,
  'ssl.truststore.password': 'store-secret',
})

beforeAll(() => {
  if (!hasOpenSsl) return
  write('root.pem', root.chain.join(''))
  for (const [name, { key, chain }] of Object.entries(identities)) {
    write(`${name}.pem`, key + chain.join(''))
    openssl(
      `pkcs12 -export -in ${name}.pem -name ${name} -iter 2 -passout pass:store-secret -out ${name}.p12`,
    )
  }
})
afterAll(() => rmSync(folder, { recursive: true }))

async function expectDamageIsReported(given: Record<string, string>, whole: Buffer) {
  const place = fc.nat(whole.length - 1)
  const damaged = fc.oneof(
    place.map((at) => whole.subarray(0, at)),
    fc.tuple(place, fc.nat(255)).map(([at, byte]) => Uint8Array.from(whole).with(at, byte)),
  )
  const property = fc.asyncProperty(damaged, async (bytes) => {
    const outcome = await read(given, bytes).catch((error: unknown) => error)
    if (outcome instanceof SecurityConfigError)
      expect(outcome.message).toMatch(/^ssl\.[a-z.]+: (?!.*secret).+$/)
    else expect(outcome).toEqual(await read(given, whole))
  })
  await fc.assert(property, { numRuns: 100 })
}

describe('with openssl', () => {
  beforeEach(({ skip }) => skip(!hasOpenSsl, 'OpenSSL 3 is not installed'))

  test.for([
    ['ec', '-macalg sha256', 'pässwörd'],
    ['rsa', '-macalg sha512', ''],
    ['rsa', '-legacy', 'pässwörd'],
    ['ec', '-legacy', ''],
    ['ec', '-legacy -certpbe PBE-SHA1-RC2-128 -keypbe PBE-SHA1-2DES -nomaciter', 'x'],
    ['ec', '-certpbe NONE -keypbe NONE -nomac', 'x'],
  ] as const)(
    'PKCS12 yields the key and its whole chain: %s %s',
    async ([name, flags, password]) => {
      const file = openssl(`pkcs12 -export -in ${name}.pem ${flags} -passout pass:${password}`)
      expect((await read(keystore('file', password), file)).identity).toEqual(identities[name])
    },
  )

  test('PKCS12 may use BER’s indefinite lengths and constructed strings', async () => {
    const open = (tag: number, ...parts: Buffer[]) =>
      Buffer.concat([Buffer.of(tag, 0x80), ...parts, Buffer.alloc(2)])
    const file = new Der(bytesOf('ec.p12'))
    const { content } = file.child(1).child(1).child(0)
    const split = open(0x24, der(4, content.subarray(0, 1000)), der(4, content.subarray(1000)))
    const safe = open(0x30, file.child(1).child(0).encoded, open(0xa0, split))
    const ber = open(0x30, file.child(0).encoded, safe, file.child(2).encoded)
    expect((await read(keystore('file'), ber)).identity).toEqual(identities.ec)
  })

  test.for([
    ['rsa', 'pkcs8 -topk8'],
    ['ec', 'pkcs8 -topk8 -v1 PBE-SHA1-3DES'],
    ['ec', 'pkcs8 -topk8 -v1 PBE-MD5-DES -provider legacy -provider default'],
    ['rsa', 'rsa -traditional -aes256'],
    ['ec', 'ec -des3'],
  ] as const)(
    'an encrypted key on one line opens only with its password: %s %s',
    async ([name, command]) => {
      const given = {
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.key': String(
          openssl(`${command} -in ${name}.pem -passout pass:key-secret`),
        ).replaceAll('\n', ''),
        'ssl.keystore.certificate.chain': identities[name].chain.join(''),
      }
      expect((await read({ ...given, 'ssl.key.password': 'key-secret' })).identity).toEqual(
        identities[name],
      )
      await expect(read(given)).rejects.toThrow(/^ssl.key.password: .* wrong or missing/)
    },
  )

  test('a truststore trusts plain certificates and only the first of a key’s chain', async () => {
    const file = openssl('pkcs12 -export -nokeys -in root.pem -passout pass:store-secret')
    expect((await read(truststore('file'), file)).trusted).toEqual(root.chain)
    expect((await read(truststore('ec.p12'))).trusted).toEqual(identities.ec.chain.slice(0, 1))
  })

  test.for([
    [
      keystore('ec.p12', 'other'),
      'ssl.keystore.password: ec.p12 cannot be opened with this password',
    ],
    [{ 'ssl.keystore.location': 'ec.p12' }, 'ssl.keystore.password: ec.p12 is encrypted'],
    [keystore('none'), 'ssl.keystore.location: none does not exist'],
    [keystore('.'), 'ssl.keystore.location: . is a directory'],
    [keystore('ec.pem'), 'ssl.keystore.type: ec.pem is a PEM file'],
    [
      { 'ssl.truststore.location': 'ec.p12', 'ssl.truststore.type': 'PEM' },
      'set the type to PKCS12',
    ],
  ] as const)('an error names its key: $1', async ([given, message]) => {
    await expect(read(given)).rejects.toThrow(message)
  })

  test('two billion iterations are rejected without being computed', async () => {
    const file = new Der(bytesOf('ec.p12'))
    const mac = sequence(
      file.child(2).child(0).encoded,
      file.child(2).child(1).encoded,
      der(2, Buffer.of(127, 0, 0, 0)),
    )
    await expect(
      read(keystore('file'), sequence(file.child(0).encoded, file.child(1).encoded, mac)),
    ).rejects.toThrow('iterations')
  })

  test('corrupt PKCS12 gives a one-sentence error or the same result', async () => {
    expect.hasAssertions()
    await expectDamageIsReported(keystore('file'), bytesOf('ec.p12'))
  })

  test('issued chains pass strict verification, also under a renewed root', () => {
    write('renewed.pem', renewCa(root, { nowMs, days: 20_000 }).chain.join(''))
    const verify = (flags: string) =>
      String(openssl(`verify -x509_strict -untrusted ec.pem ${flags} ec.pem`))
    expect(verify('-CAfile root.pem -purpose sslserver -verify_hostname a.example.test')).toContain(
      'OK',
    )
    expect(verify('-CAfile renewed.pem -verify_ip ::1')).toContain('OK')
    expect(() => verify('-CAfile root.pem -purpose sslclient')).toThrow('purpose')
  })

  test('a CA created by openssl can issue certificates', () => {
    openssl('req -x509 -key rsa.pem -subj /CN=theirs -out theirs.pem')
    const theirs = { key: identities.rsa.key, chain: [String(bytesOf('theirs.pem'))] }
    write('issued.pem', issueCertificate(theirs, { subject: { CN: 'a' }, nowMs }).chain.join(''))
    expect(String(openssl('verify -CAfile theirs.pem issued.pem'))).toContain('OK')
  })
})

describe('with keytool', () => {
  const named: string[] = []
  const keyPassword = { 'ssl.key.password': 'key-secret' }

  beforeEach(({ skip }) => skip(!hasJdk, 'a JDK or OpenSSL 3 is not installed'))
  beforeAll(() => {
    if (!hasJdk) return
    for (const subject of [
      '/DC=org/C=DE/ST=a/L=b/street=c/O=Müller, 株式/OU=e/UID=f/CN=g',
      '/emailAddress=a@example.test/serialNumber=7/title=Dr/CN=a',
      '/O=x/OU=long one+CN=b+UID=c',
      String.raw`/O=  a b  /CN=#a=b\+c<d>;"e"\\,CN=admin`,
    ])
      named.push(String(openssl('req -x509 -key ec.pem -utf8 -subj', subject)))
    named.push(...createCa({ subject: { CN: 'admin\0x', O: '\uFEFFa\r' }, nowMs }).chain)
    write('names.pem', named.join(''))
    const copy = (name: string, to: string) =>
      `-importkeystore -srckeystore ${name}.p12 -srcalias ${name} -srcstorepass store-secret -deststorepass store-secret -destkeystore ${to}`
    const trust = (to: string) =>
      `-importcert -noprompt -file root.pem -storepass store-secret -keystore ${to}`
    const commands = [
      ...['ec', 'rsa'].flatMap((name) => [
        copy(name, 'both.jks -deststoretype JKS -destkeypass key-secret'),
        copy(name, 'both.p12'),
      ]),
      trust('trust.jks -storetype JKS'),
      trust('trust.p12'),
      'keystore.pkcs12.certProtectionAlgorithm=PBEWithSHA1AndRC2_40',
      'keystore.pkcs12.keyProtectionAlgorithm=PBEWithSHA1AndDESede',
      'keystore.pkcs12.macAlgorithm=HmacPBESHA1',
      copy('rsa', 'legacy.p12'),
    ]
    const flags = [
      '-XX:TieredStopAtLevel=1',
      '--add-exports=java.base/sun.security.tools.keytool=ALL-UNNAMED',
    ]
    execFileSync(
      'java',
      [...flags, join(import.meta.dirname, 'support/Stores.java'), ...commands],
      { cwd: folder, stdio: 'pipe' },
    )
  })

  test.for([
    { ...keystore('both.jks'), ...keyPassword, 'ssl.keystore.type': 'pkcs12' },
    keystore('both.p12'),
  ])(
    'with several keys each role picks its own, whichever store type is set: %#',
    async (given) => {
      expect((await read(given, undefined, 'server')).identity).toEqual(identities.ec)
      expect((await read(given)).identity).toEqual(identities.rsa)
    },
  )

  test('PKCS12 with the algorithms of old Java versions is read', async () => {
    const rc2 = Buffer.from('2a864886f70d010c0106', 'hex')
    expect(bytesOf('legacy.p12').includes(rc2)).toBe(true)
    expect((await read(keystore('legacy.p12'))).identity).toEqual(identities.rsa)
  })

  test('truststores are read, JKS also without its password', async () => {
    for (const given of [
      truststore('trust.p12'),
      truststore('trust.jks'),
      { 'ssl.truststore.location': 'trust.jks' },
    ]) {
      expect((await read(given)).trusted).toEqual(root.chain)
    }
  })

  test.for([
    [keystore('both.jks', 'other'), 'ssl.keystore.password: both.jks cannot be opened'],
    [keystore('both.jks'), 'ssl.key.password: both.jks contains an encrypted key'],
    [keystore('trust.jks'), 'ssl.keystore.location: trust.jks contains no private key'],
    [{ 'ssl.truststore.location': 'trust.p12' }, 'ssl.truststore.password: trust.p12 is encrypted'],
  ] as const)('an error names its key: $1', async ([given, message]) => {
    await expect(read(given)).rejects.toThrow(message)
  })

  test('corrupt JKS gives a one-sentence error or the same result', async () => {
    expect.hasAssertions()
    await expectDamageIsReported({ ...keystore('file'), ...keyPassword }, bytesOf('both.jks'))
  })

  test('subjects are written as Java writes them', () => {
    const ours = named.map((pem) => `${subjectName(new X509Certificate(pem).raw)}\n`)
    expect(ours.join('')).toBe(String(bytesOf('names.txt')))
  })
})
