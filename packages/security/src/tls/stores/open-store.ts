/**
 * Opens the keystore or truststore named in the properties, enforcing Kafka's rules on which properties may be
 * combined.
 */
import { escapeUnprintable, decodeTextFile } from '@samsa/base'
import { tags } from '../../der/tags.ts'
import { SecurityConfigError } from '../../security-config-error.ts'
import type { SecurityProperties } from '../../security-properties.ts'
import { choiceOf, invalid, textOf } from '../values.ts'
import { readJks } from './jks.ts'
import { readPem } from './pem.ts'
import { readPkcs12 } from './pkcs12.ts'
import { type Store, StoreError } from './store.ts'

/**
 * Maximum size of a keystore or truststore file, twenty times that of all public CA certificates together.
 * `readFile` should enforce it too.
 */
export const STORE_BYTES_MAX: number = 4 * 1024 * 1024

export interface TlsSources {
  /** Reads a keystore or truststore file. The message of any error that it throws is shown to the user. */
  readFile(path: string): Promise<Uint8Array>
  /** Wall-clock time at which certificates must be valid. */
  readonly nowMs: number
}

type StoreKind = 'keystore' | 'truststore'

/** The config keys that hold PEM text directly, with the certificates before the private key. */
const inlineKeys = {
  keystore: ['ssl.keystore.certificate.chain', 'ssl.keystore.key'],
  truststore: ['ssl.truststore.certificates'],
} as const

/**
 * Opens a keystore or truststore, passes it to the callback, and returns the callback's result; undefined if no
 * store is configured. All failures become `SecurityConfigError`.
 */
export async function withStore<Value>(
  properties: SecurityProperties,
  kind: StoreKind,
  sources: TlsSources,
  use: (store: Store) => Value,
): Promise<Value | undefined> {
  const location = `ssl.${kind}.location`
  const path = textOf(properties, location)
  const [certificates, key = ''] = inlineKeys[kind].map((each) => textOf(properties, each))
  const isPem = checkCombination(properties, kind)
  try {
    if (path === undefined)
      return certificates === undefined ? undefined : use(readPem(certificates, key))
    const bytes = await sources.readFile(path).catch((error: unknown) => {
      throw new StoreError('store', whyUnreadable(error))
    })
    return use(readStoreFile(bytes, isPem, properties.get(`ssl.${kind}.password`)?.trim()))
  } catch (error) {
    // Drop the cause, because a parser's message could quote a private key.
    const { part, message } =
      error instanceof StoreError ? error : new StoreError('store', 'is corrupt or truncated')
    const blamed = {
      store: path === undefined ? (inlineKeys[kind].at(-1) ?? location) : location,
      certificates: path === undefined ? inlineKeys[kind][0] : location,
      password: `ssl.${kind}.password`,
      keyPassword: 'ssl.key.password',
      type: `ssl.${kind}.type`,
    }[part]
    const store =
      path ?? (part === 'keyPassword' ? properties.nameOf('ssl.keystore.key') : 'the value')
    throw new SecurityConfigError(
      properties.nameOf(blamed),
      escapeUnprintable(`${store} ${message}`),
    )
  }
}

/** Validates the combination of keystore or truststore properties. Returns whether the store type is PEM. */
function checkCombination(properties: SecurityProperties, kind: StoreKind): boolean {
  const [type, location, password] = [
    `ssl.${kind}.type`,
    `ssl.${kind}.location`,
    `ssl.${kind}.password`,
  ]
  const has = (key: string): boolean => textOf(properties, key) !== undefined
  const reject = (key: string, problem: string): never => {
    throw invalid(properties, key, problem)
  }
  const isPem = choiceOf(properties, type, ['JKS', 'PKCS12', 'PEM']) === 'PEM'
  const inline = inlineKeys[kind].find(has)
  if (inline !== undefined) {
    const given = properties.nameOf(inline)
    const missing = inlineKeys[kind].find((key) => !has(key))
    if (missing !== undefined) reject(missing, `required when ${given} is set`)
    if (!isPem) reject(type, `must be PEM when ${given} is set`)
    if (has(location)) reject(location, `set either this config or ${given}, not both`)
    const incomplete = inlineKeys[kind].find((key) => !textOf(properties, key)?.includes('--END'))
    if (incomplete !== undefined) {
      reject(
        incomplete,
        'the value is not complete PEM text from -----BEGIN to -----END (in a properties file, end every line except the last with a backslash)',
      )
    }
  } else if (has(password) && !has(location))
    reject(location, `required when ${properties.nameOf(password)} is set`)
  if (/--BEGIN|[\w+/]{256}/.test(textOf(properties, location) ?? '')) {
    reject(location, `the value must be a path; put PEM text in ${inlineKeys[kind].join(' and ')}`)
  }
  if (isPem && has(password)) {
    reject(
      password,
      `remove this key, because a PEM ${kind} has no ` +
        `password${kind === 'keystore' ? ' (for an encrypted key, use ssl.key.password)' : ''}`,
    )
  }
  return isPem
}

/** Detects JKS and PKCS12 by content, as Java does. keytool writes PKCS12 even to files named .jks. */
function readStoreFile(content: Uint8Array, isPem: boolean, password: string | undefined): Store {
  if (content.length === 0) throw new StoreError('store', 'is empty')
  if (content.length > STORE_BYTES_MAX)
    throw new StoreError('store', `is larger than ${STORE_BYTES_MAX} bytes`)
  const bytes = Buffer.from(content)
  const isJks = bytes.toString('hex', 0, 4) === 'feedfeed'
  if (isJks || (bytes[0] === tags.sequence && bytes.subarray(2, 9).includes('020103', 0, 'hex'))) {
    if (isPem)
      throw new StoreError('type', `is not a PEM file: set the type to ${isJks ? 'JKS' : 'PKCS12'}`)
    return isJks ? readJks(bytes, password) : readPkcs12(bytes, password)
  }
  const text = decodeTextFile(bytes)
  if (!text.includes('--BEGIN')) throw new StoreError('store', 'is not a JKS, PKCS12 or PEM file')
  if (!isPem) throw new StoreError('type', 'is a PEM file: set the type to PEM')
  return readPem(text, text)
}

function whyUnreadable(error: unknown): string {
  const { code, message } = error as { readonly code?: string; readonly message?: string }
  if (code === 'ENOENT' || code === 'DISK_NOT_FOUND') return 'does not exist'
  if (code === 'EISDIR') return 'is a directory, not a file'
  return `cannot be read (${message})`
}
