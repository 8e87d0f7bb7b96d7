import { createHmac, hash } from 'node:crypto'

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

/**
 * Returns a POST request's headers with AWS Signature Version 4. s3mini signs only requests to S3.
 * https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html
 */
export function signPost(
  { url, headers, body }: Post,
  keys: AccessKeys,
  { region, service, timeMs }: { region: string; service: string; timeMs: number },
): Record<string, string> {
  const { host, pathname } = new URL(url)
  const time = new Date(timeMs).toISOString().replace(/[-:]|\.\d+/g, '')
  const signed: Record<string, string> = {
    ...headers,
    host,
    'x-amz-date': time,
    ...(keys.sessionToken ? { 'x-amz-security-token': keys.sessionToken } : {}),
  }
  const names = Object.keys(signed).toSorted()
  const lines = names.map((name) => `${name}:${signed[name]}`)
  const canonical = ['POST', pathname, '', ...lines, '', names.join(';'), hash('sha256', body)]
  const scope = [time.slice(0, 8), region, service, 'aws4_request']
  const text = ['AWS4-HMAC-SHA256', time, scope.join('/'), hash('sha256', canonical.join('\n'))]
  let signature = Buffer.from(`AWS4${keys.secretAccessKey}`)
  for (const part of [...scope, text.join('\n')])
    signature = createHmac('sha256', signature).update(part).digest()
  const authorization = `AWS4-HMAC-SHA256 Credential=${keys.accessKeyId}/${scope.join('/')}, SignedHeaders=${names.join(';')}, Signature=${signature.toString('hex')}`
  return { ...signed, authorization }
}
