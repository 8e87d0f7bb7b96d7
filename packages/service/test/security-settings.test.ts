import { createCa, issueCertificate } from '@samsa/security/issuing'
import { expect, test } from 'vitest'
import { mapTlsKeys, readFileOf, readServerTls, type ServiceContext } from '../src/index.ts'

const nowMs = Date.UTC(2030, 0)
const issuing = { subject: { CN: 'test' }, nowMs }
const identity = issueCertificate(createCa(issuing), { ...issuing, subject: { CN: 'web' } })
const names = {
  'ssl.keystore.key': 'web.key',
  'ssl.keystore.certificate.chain': 'web.chain',
  'ssl.enabled.protocols': 'web.protocols',
}

function createContext(settings: Readonly<Record<string, string>>): ServiceContext {
  return {
    settings: { text: (key: string) => settings[key] },
    doors: { clock: { wallMs: () => nowMs } },
    readFile: (path: string) =>
      path === 'there'
        ? Promise.resolve(Buffer.from('text'))
        : Promise.reject(new Error('no such file')),
  } as unknown as ServiceContext
}

function read(protocols: string): ReturnType<typeof readServerTls> {
  const context = createContext({
    'web.key': 'overridden',
    'web.chain': identity.chain.join(''),
    'web.protocols': protocols,
  })
  const values = { 'ssl.keystore.type': 'PEM', 'ssl.keystore.key': identity.key }
  return readServerTls(context, mapTlsKeys(context, names, values))
}

test("TLS settings are read under the service's own key names", async () => {
  expect(await read('TLSv1.3')).toMatchObject({
    key: identity.key,
    certificate: identity.chain.join('\n'),
    versions: ['TLSv1.3'],
  })
})

test("an error names the service's key, once", async () => {
  await expect(read('TLSv9')).rejects.toMatchObject({
    name: 'SettingsError',
    message: 'web.protocols: unknown TLS version "TLSv9": use TLSv1.2, TLSv1.3 or both.',
  })
})

test('a file is read if its key has a value, and a failure names the key and the path', async () => {
  const context = createContext({ good: 'there', empty: '', bad: 'gone' })
  expect(await readFileOf(context, 'good')).toBe('text')
  expect(await readFileOf(context, 'empty')).toBeUndefined()
  await expect(readFileOf(context, 'bad')).rejects.toThrow('bad: cannot read gone: no such file.')
})
