/** As much of the two wire protocols as it takes to pair a client's requests with the server's bytes. */

export interface Request {
  readonly size: number
  /** A `login` is never recorded. A `status` is PostgreSQL's standby status update, which has no response. */
  readonly kind: 'login' | 'query' | 'status' | 'end'
}

export interface Wire {
  /** Returns the first request in the bytes, or undefined if it is incomplete. */
  split(bytes: Buffer): Request | undefined
  /** Accepts any login. */
  readonly loginResponse: Buffer
}

export const postgresWire: Wire = {
  split(bytes) {
    // Only the startup message has no type before its length.
    if (bytes[0] === 0) return { size: bytes.length, kind: 'login' }
    for (let size = 0; size + 5 <= bytes.length;) {
      const type = String.fromCharCode(bytes[size]!)
      size += 1 + bytes.readInt32BE(size + 1)
      // The messages of a query with parameters end with Sync.
      const kinds: Record<string, Request['kind']> = {
        Q: 'query',
        S: 'query',
        p: 'login',
        d: 'status',
        X: 'end',
      }
      if (size <= bytes.length && type in kinds) return { size, kind: kinds[type]! }
    }
    return undefined
  },
  // AuthenticationOk and ReadyForQuery.
  loginResponse: Buffer.from('5200000008000000005a0000000549', 'hex'),
}

export const mySqlWire: Wire = {
  split(bytes) {
    const size = bytes.length < 4 ? Infinity : 4 + bytes.readUIntLE(0, 3)
    // A command has the sequence number 0.
    return size > bytes.length ? undefined : { size, kind: bytes[3] === 0 ? 'query' : 'login' }
  },
  // An OK packet with the sequence number 2.
  loginResponse: Buffer.from('0700000200000002000000', 'hex'),
}
