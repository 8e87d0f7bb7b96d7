/** Who speaks on a connection (KIP-103, KIP-226). `ANONYMOUS` without authentication. */
export interface Principal {
  readonly type: string
  readonly name: string
  /** It has logged in with a delegation token of this principal, and so may not ask for tokens. */
  readonly isTokenAuthenticated?: boolean
}

export const ANONYMOUS: Principal = { type: 'User', name: 'ANONYMOUS' }
