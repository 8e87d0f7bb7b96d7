/** What the credentials of all vendors share: renewal, secret files, OAuth tokens and metadata services. */
import { isDeepStrictEqual } from 'node:util'
import { isObject, tryParseObject } from '@samsa/base'
import { readSmallFile } from '@samsa/base/node'
import { ObjectStoreError } from '../object-store.ts'
import {
  encodeQuery,
  HttpClient,
  type HttpOptions,
  type HttpRequest,
  type HttpResponse,
  serverTimeOf,
} from './client.ts'
import { errorOfStatus, rejectIncomplete } from './errors.ts'
import type { Environment } from './proxy.ts'

/** Supplies credentials. A caller passes those that a server has rejected, to have them renewed at once. */
export type Supplier<Value> = (rejected?: Value) => Promise<Value>

export interface Session<Value> {
  readonly value: Value
  /** Undefined for credentials from a file, which have no known end but may be replaced at any time. */
  readonly lifetimeMs?: number
}

const RENEWAL_MARGIN_MS = 5 * 60_000
const RECHECK_MS = 10_000
const TOKEN_MS_MAX = 30_000
const METADATA_MS_MAX = 5000

/** Renews credentials in the background before they expire. They stay in use until then, even if renewals fail. */
export function cacheSession<Value>(request: () => Promise<Session<Value>>): Supplier<Value> {
  let current: { readonly value: Value; readonly expiresAtMs: number } | undefined
  let pending: Promise<Value> | undefined
  let renewAtMs = 0
  const renew = (): Promise<Value> =>
    (pending ??= request()
      .finally(() => {
        pending = undefined
        renewAtMs = Date.now() + RECHECK_MS
      })
      .then(({ value, lifetimeMs = NaN }) => {
        // During an outage, EC2 serves expired keys that AWS still accepts. They are treated like those of a file.
        current = { value, expiresAtMs: lifetimeMs > 0 ? Date.now() + lifetimeMs : Infinity }
        if (lifetimeMs > 0)
          renewAtMs = current.expiresAtMs - Math.min(RENEWAL_MARGIN_MS, lifetimeMs / 2)
        return value
      }))
  return (rejected) => {
    if (current === undefined || current.value === rejected || Date.now() >= current.expiresAtMs)
      return renew()
    if (Date.now() >= renewAtMs) renew().catch(() => undefined)
    return Promise.resolve(current.value)
  }
}

/** Sends a request, and once more if its credentials have expired and there are new ones. */
export async function sendWithCredentials<Value>(
  supply: Supplier<Value>,
  send: (credentials: Value) => Promise<HttpResponse>,
  isExpired: (response: HttpResponse) => boolean = ({ status }) => status === 401,
): Promise<HttpResponse> {
  const used = await supply()
  const response = await send(used)
  if (!isExpired(response)) return response
  const renewed = await supply(used)
  return isDeepStrictEqual(renewed, used) ? response : send(renewed)
}

export function rejectCredentials(message: string): never {
  throw new ObjectStoreError('STORE_REFUSED', message)
}

/** An error names the setting and not the path, because users paste the secret itself there by mistake. */
export async function readSecretFile(path: string, setting: string): Promise<string> {
  const bytes = await readSmallFile(path).catch(({ code, message }: NodeJS.ErrnoException) =>
    rejectCredentials(`Cannot read the file that ${setting} names: ${code ?? message}.`),
  )
  return Buffer.from(bytes).toString().trim()
}

/** Returns the URL without a final slash. An error does not repeat it, because it may have a password. */
export function requireUrl(url: string, setting: string): string {
  if (/^https?:\/\//i.test(url) && URL.canParse(url)) return url.replace(/\/+$/, '')
  return rejectCredentials(`${setting} must be an http or https URL.`)
}

/** Sends one request to a service that issues credentials. */
export function callTokenService(
  env: Environment,
  sign: (timeMs: number) => HttpRequest,
  readCas?: HttpOptions['readCas'],
): Promise<HttpResponse> {
  const client = new HttpClient({ env, readCas, requestMsMax: TOKEN_MS_MAX })
  return client.sendSigned(sign).finally(() => client.close())
}

export function buildFormPost(
  url: string,
  fields: Readonly<Record<string, string>>,
): HttpRequest & { readonly headers: Readonly<Record<string, string>>; readonly body: string } {
  return {
    method: 'POST',
    url,
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
    body: encodeQuery(fields),
    secrets: Object.keys(fields)
      .filter((name) => /(secret|token|assertion|ExternalId)$/i.test(name))
      .map((name) => fields[name]),
  }
}

export function callMetadataService(request: HttpRequest): Promise<HttpResponse> {
  return new HttpClient({ isForMetadata: true, requestMsMax: METADATA_MS_MAX }).send(request)
}

/**
 * Calls the metadata service at the end of a default chain. If it has never responded, the machine probably has none,
 * so the error is not retriable and has the `advice` on other credentials.
 */
export function createLastResort(advice: string): typeof callMetadataService {
  let hasResponded = false
  return async (request) => {
    const response = await callMetadataService(request).catch((error: Error) => {
      if (hasResponded) throw error
      return rejectCredentials(`${advice} The metadata service was tried too: ${error.message}`)
    })
    hasResponded = true
    return response
  }
}

/**
 * Returns the address of a metadata service, unless it is disabled. If the process's own variables disable it, the
 * vendor's address is never used, whatever variables a caller passes.
 */
export function chooseMetadataUrl(
  env: Environment,
  isDisabled: (env: Environment) => boolean,
  { configured, usual }: { readonly configured: string | undefined; readonly usual: string },
): string | undefined {
  if (isDisabled(env)) return undefined
  return configured || (isDisabled(process.env) ? undefined : usual)
}

/** Returns the body of a successful response. */
export function requireSuccess(response: HttpResponse, advice?: string): string {
  if (response.status === 200) return response.text
  const { error, error_description: description, message } = tryParseObject(response.text) ?? {}
  const details = [isObject(error) ? error['message'] : error, description, message]
  throw errorOfStatus(response, { details, advice })
}

/** Reads a token in the form of RFC 6749, 5.1, of Azure's managed identities, or of Google's impersonation. */
export function readAccessToken(response: HttpResponse): Session<string> {
  const fields = tryParseObject(requireSuccess(response)) ?? {}
  const value = fields['access_token'] ?? fields['accessToken']
  if (typeof value !== 'string') rejectIncomplete(response, 'access token')
  const endMs = 1000 * Number(fields['expires_on']) || Date.parse(String(fields['expireTime']))
  return {
    value,
    lifetimeMs: endMs - serverTimeOf(response) || 1000 * Number(fields['expires_in']),
  }
}
