/** The user that a client has proved to be. */
export interface SaslIdentity {
  readonly name: string
  readonly isTokenAuthenticated?: boolean
  /** Wall time at which its credential expires, where it does. */
  readonly expiresAtMs?: number | undefined
}

/** What a server makes of one message of the client. */
export type SaslStep =
  | { readonly kind: 'challenge'; readonly message: Uint8Array }
  | { readonly kind: 'complete'; readonly message: Uint8Array; readonly identity: SaslIdentity }
  /** `reason` is for the log alone, and holds no secret. */
  | { readonly kind: 'failed'; readonly reason: string }

/** A server's side of one SASL exchange. */
export interface SaslServer {
  /** What the client reads whatever was wrong, where the mechanism has words of its own for that. */
  readonly failureText?: string
  /** Why it is going to fail, where the last challenge was an error. Some clients ignore that and carry on. */
  pendingFailure?(): string | undefined
  /** `message` is valid during the call only. Not called again after `complete` or `failed`. */
  evaluate(message: Uint8Array): SaslStep | Promise<SaslStep>
}

export function failed(reason: string): SaslStep {
  return { kind: 'failed', reason }
}
