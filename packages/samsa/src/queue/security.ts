import { type Clock, messageOf, type Random, type TlsSettings } from '@samsa/base'
import { readSmallFile } from '@samsa/base/node'
import {
  bearerLogin,
  clientProperties,
  type ClientSecurity,
  passwordLogin,
  readTlsSettings,
  type SaslClient,
  type SaslLogin,
  SaslLoginError,
  SecurityConfigError,
} from '@samsa/security'
import type * as api from '../../types/queue.d.ts'
import { checkFunction, checkText, rejectUnknownOptions } from '../options.ts'

/** For each field of `ssl`, the Java client's property with the same PEM text. */
const pemProperties = {
  ca: 'ssl.truststore.certificates',
  cert: 'ssl.keystore.certificate.chain',
  key: 'ssl.keystore.key',
} as const

const passwordMechanisms: readonly string[] = ['plain', 'scram-sha-256', 'scram-sha-512']

/** Converts the options `ssl` and `sasl`, which have the form of kafkajs's. Rejects with a `TypeError`. */
export async function readSecurity(
  { ssl = false, sasl }: Pick<api.QueueOptions, 'ssl' | 'sasl'>,
  clock: Clock,
  random: Random,
): Promise<ClientSecurity> {
  const login = sasl === undefined ? undefined : createLogin(sasl, random)
  const settings = ssl === false ? undefined : await readTls(ssl === true ? {} : ssl, clock)
  return { login, tls: settings && (() => settings) }
}

async function readTls(ssl: api.SslOptions, clock: Clock): Promise<TlsSettings> {
  checkObject('ssl', ssl)
  rejectUnknownOptions('openQueue: ssl', ssl, Object.keys(pemProperties))
  if ((ssl.cert === undefined) !== (ssl.key === undefined)) {
    throw new TypeError('openQueue: ssl.cert and ssl.key must be given together.')
  }
  const properties = new Map<string, string>()
  for (const field of ['ca', 'cert', 'key'] as const) {
    if (ssl[field] === undefined) continue
    properties.set(pemProperties[field], readPem(field, ssl[field]))
    properties.set(field === 'ca' ? 'ssl.truststore.type' : 'ssl.keystore.type', 'PEM')
  }
  try {
    const sources = { readFile: readSmallFile, nowMs: clock.wallMs() }
    return await readTlsSettings(clientProperties(properties), 'client', sources)
  } catch (cause) {
    if (!(cause instanceof SecurityConfigError)) throw cause
    const message = Object.entries(pemProperties).reduce(
      (text, [field, property]) => text.replaceAll(property, `ssl.${field}`),
      cause.message,
    )
    throw new TypeError(`openQueue: ${message}`, { cause })
  }
}

function readPem(field: string, given: unknown): string {
  const parts = [given]
    .flat()
    .map((part) => (part instanceof Uint8Array ? Buffer.from(part).toString() : part))
  if (
    parts.length > 0 &&
    parts.every((part) => typeof part === 'string' && part.includes('-----BEGIN'))
  ) {
    return parts.join('\n')
  }
  throw new TypeError(`openQueue: ssl.${field} must be the contents of a PEM file, not its path.`)
}

function createLogin(sasl: api.SaslOptions, random: Random): SaslLogin {
  checkObject('sasl', sasl)
  if (sasl.mechanism === 'oauthbearer') {
    rejectUnknownOptions('openQueue: sasl', sasl, ['mechanism', 'oauthBearerProvider'])
    checkFunction('openQueue', 'sasl.oauthBearerProvider', sasl.oauthBearerProvider)
    return createBearerLogin(sasl.oauthBearerProvider)
  }
  if (!passwordMechanisms.includes(sasl.mechanism)) {
    throw new TypeError(
      `openQueue: sasl.mechanism must be ${passwordMechanisms.join(', ')} or oauthbearer.`,
    )
  }
  rejectUnknownOptions('openQueue: sasl', sasl, ['mechanism', 'username', 'password'])
  for (const field of ['username', 'password'] as const) {
    if (typeof sasl[field] === 'string' && /^[^\0]+$/.test(sasl[field])) continue
    throw new TypeError(`openQueue: sasl.${field} must be a non-empty string without NUL.`)
  }
  return passwordLogin(sasl.mechanism.toUpperCase(), sasl.username, sasl.password, random)
}

/** Does not repeat the value, which may be a secret. */
function checkObject(name: string, value: unknown): void {
  if (typeof value === 'object' && value !== null) return
  throw new TypeError(
    `openQueue: ${name} must be an object, not ${value === null ? 'null' : `a ${typeof value}`}.`,
  )
}

function createBearerLogin(provider: () => Promise<{ readonly value: string }>): SaslLogin {
  const beginWithToken = async (host: string): Promise<SaslClient> => {
    let token: string
    try {
      token = (await provider()).value
      checkText('its result', 'value', token)
    } catch (error) {
      throw new SaslLoginError(`oauthBearerProvider failed: ${messageOf(error)}`, true)
    }
    if (!/^[\w.~+/-]+=*$/.test(token)) {
      throw new SaslLoginError('the token has characters that RFC 6750 does not allow')
    }
    return bearerLogin(token).begin(host)
  }
  return {
    mechanism: 'OAUTHBEARER',
    begin(host) {
      let client: Promise<SaslClient> | undefined
      return {
        respond: async (challenge) => (await (client ??= beginWithToken(host))).respond(challenge),
      }
    },
  }
}
