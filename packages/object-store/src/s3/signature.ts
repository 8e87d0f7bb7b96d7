import { createHmac, createSecretKey, hash, type KeyObject } from 'node:crypto'
import { buildUrl } from '../http/client.ts'

export interface AccessKeys {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly sessionToken?: string | undefined
}

interface Request {
  readonly method: string
  /** The path and the query must be encoded and sorted as by `buildUrl`. */
  readonly url: string
  /** Headers with lower-case names. */
  readonly headers: Readonly<Record<string, string>>
  readonly bodyHash: string
}

interface Scope {
  readonly region: string
  readonly service: string
  readonly timeMs: number
}

export interface PresignScope extends Scope {
  readonly lifetimeSeconds: number
}

/** A signing key takes four HMACs to derive, and is valid for a day's requests to one region and service. */
export type SigningKeyCache = WeakMap<
  AccessKeys,
  { readonly scope: string; readonly key: KeyObject }
>

const ALGORITHM = 'AWS4-HMAC-SHA256'

/**
 * Returns a request's headers with AWS Signature Version 4.
 * https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html
 */
export function signRequest(
  { method, url, headers, bodyHash }: Request,
  keys: AccessKeys,
  scope: Scope,
  cache?: SigningKeyCache,
): Record<string, string> {
  const { host, pathname, search } = new URL(url)
  const time = formatTime(scope)
  const signed: Record<string, string> = {
    ...headers,
    host,
    'x-amz-date': time,
    ...(keys.sessionToken ? { 'x-amz-security-token': keys.sessionToken } : {}),
  }
  const names = Object.keys(signed).toSorted()
  const lines = names.map((name) => `${name}:${signed[name]!.trim().replaceAll(/ +/g, ' ')}`)
  const canonical = [method, pathname, search.slice(1), ...lines, '', names.join(';'), bodyHash]
  const authorization = `${ALGORITHM} Credential=${keys.accessKeyId}/${partsOf(scope).join('/')}, SignedHeaders=${names.join(';')}, Signature=${sign(canonical, keys, scope, cache)}`
  return { ...signed, authorization }
}

/** Returns the URL of a GET request with the signature in its query. The path must be encoded as by `buildUrl`. */
export function presignUrl(url: string, keys: AccessKeys, scope: PresignScope): string {
  const { origin, host, pathname, searchParams } = new URL(url)
  const signed = buildUrl(origin + pathname, undefined, {
    ...Object.fromEntries(searchParams),
    'X-Amz-Algorithm': ALGORITHM,
    'X-Amz-Credential': [keys.accessKeyId, ...partsOf(scope)].join('/'),
    'X-Amz-Date': formatTime(scope),
    'X-Amz-Expires': scope.lifetimeSeconds,
    'X-Amz-Security-Token': keys.sessionToken || undefined,
    'X-Amz-SignedHeaders': 'host',
  })
  const query = new URL(signed).search.slice(1)
  const canonical = ['GET', pathname, query, `host:${host}`, '', 'host', hash('sha256', '')]
  return `${signed}&X-Amz-Signature=${sign(canonical, keys, scope)}`
}

function formatTime({ timeMs }: Scope): string {
  return new Date(timeMs).toISOString().replace(/[-:]|\.\d+/g, '')
}

function partsOf(scope: Scope): string[] {
  return [formatTime(scope).slice(0, 8), scope.region, scope.service, 'aws4_request']
}

function sign(
  canonical: readonly string[],
  keys: AccessKeys,
  scope: Scope,
  cache?: SigningKeyCache,
): string {
  const parts = partsOf(scope)
  const text = [ALGORITHM, formatTime(scope), parts.join('/'), hash('sha256', canonical.join('\n'))]
  return createHmac('sha256', deriveSigningKey(keys, parts, cache))
    .update(text.join('\n'))
    .digest('hex')
}

function deriveSigningKey(
  keys: AccessKeys,
  parts: readonly string[],
  cache: SigningKeyCache | undefined,
): KeyObject {
  const scope = parts.join('/')
  const last = cache?.get(keys)
  if (last?.scope === scope) return last.key
  // Node.js 24 takes several times as long if the key is a buffer.
  let key = createSecretKey(Buffer.from(`AWS4${keys.secretAccessKey}`))
  for (const part of parts) key = createSecretKey(createHmac('sha256', key).update(part).digest())
  cache?.set(keys, { scope, key })
  return key
}
