import { createHmac, createSecretKey, hash } from 'node:crypto'

export interface AccessKeys {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly sessionToken?: string | undefined
}

interface Post {
  /** A URL without a query. */
  readonly url: string
  /** Headers with lower-case names. */
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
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

export function signPost(post: Post, keys: AccessKeys, scope: Scope): Record<string, string> {
  return signRequest({ ...post, method: 'POST', bodyHash: hash('sha256', post.body) }, keys, scope)
}

/**
 * Returns a request's headers with AWS Signature Version 4.
 * https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html
 */
export function signRequest(
  { method, url, headers, bodyHash }: Request,
  keys: AccessKeys,
  { region, service, timeMs }: Scope,
): Record<string, string> {
  const { host, pathname, search } = new URL(url)
  const time = new Date(timeMs).toISOString().replace(/[-:]|\.\d+/g, '')
  const signed: Record<string, string> = {
    ...headers,
    host,
    'x-amz-date': time,
    ...(keys.sessionToken ? { 'x-amz-security-token': keys.sessionToken } : {}),
  }
  const names = Object.keys(signed).toSorted()
  const lines = names.map((name) => `${name}:${signed[name]!.trim().replaceAll(/ +/g, ' ')}`)
  const canonical = [method, pathname, search.slice(1), ...lines, '', names.join(';'), bodyHash]
  const scope = [time.slice(0, 8), region, service, 'aws4_request']
  const text = ['AWS4-HMAC-SHA256', time, scope.join('/'), hash('sha256', canonical.join('\n'))]
  let signature = Buffer.from(`AWS4${keys.secretAccessKey}`)
  // Node.js 24 takes several times as long if the key is a buffer.
  for (const part of [...scope, text.join('\n')])
    signature = createHmac('sha256', createSecretKey(signature)).update(part).digest()
  const authorization = `AWS4-HMAC-SHA256 Credential=${keys.accessKeyId}/${scope.join('/')}, SignedHeaders=${names.join(';')}, Signature=${signature.toString('hex')}`
  return { ...signed, authorization }
}
