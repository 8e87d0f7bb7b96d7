/** The responses of AWS's Security Token Service, for a mock server. */
const HOUR_MS = 3_600_000

interface Reply {
  readonly status?: number
  readonly headers: Record<string, string>
  readonly body: string
}

/** Grants a request to assume a role. The session token is `session`. */
export function grantRole(
  request: { readonly body: string },
  accessKeyId: string,
  lifetimeMs: number = HOUR_MS,
): Reply {
  const action = new URLSearchParams(request.body).get('Action')
  const keys = `<AccessKeyId>${accessKeyId}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>session</SessionToken>`
  const expiration = `<Expiration>${new Date(Date.now() + lifetimeMs).toISOString()}</Expiration>`
  return {
    // Node's own Date header would not follow a test's fake clock.
    headers: { date: new Date().toUTCString() },
    body: `<${action}Response><${action}Result><Credentials>${keys}${expiration}</Credentials></${action}Result></${action}Response>`,
  }
}

export function denyRole(status: number, code: string): Reply {
  const body = `<ErrorResponse><Error><Code>${code}</Code></Error></ErrorResponse>`
  return { status, headers: {}, body }
}
