export type LoginErrorKind =
  /** The request has no credentials, or Kafka has rejected them. */
  | 'unauthenticated'
  /** The limit on active logins is reached. */
  | 'tooMany'
  /** Kafka cannot verify the credentials now. */
  | 'unavailable'

/** An HTTP request that cannot be authenticated. The message is for the client. */
export class LoginError extends Error {
  override readonly name = 'LoginError'
  readonly kind: LoginErrorKind

  constructor(kind: LoginErrorKind, message: string) {
    super(message)
    this.kind = kind
  }
}

export function credentialsRejected(): LoginError {
  return new LoginError(
    'unauthenticated',
    'Kafka has rejected the credentials. They are wrong or have expired.',
  )
}
