// SASL PLAIN (RFC 4616): one message with the authorization id, user name and password, separated by NUL.
import { createHash, timingSafeEqual } from 'node:crypto'
import type { SaslLogin } from '../client-security.ts'
import { failed, type SaslServer } from './sasl-server.ts'
import { textOf } from './sasl-text.ts'

/** Digests all have the same length, so comparing them does not leak the password's length. */
const digestOf = (password: string): Uint8Array => createHash('sha256').update(password).digest()

/** The SASL PLAIN server is stateless, so one instance serves all logins. */
export function plainServer(passwords: ReadonlyMap<string, string>): SaslServer {
  const digests = new Map([...passwords].map(([name, password]) => [name, digestOf(password)]))
  const decoy = digestOf('')
  return {
    failureText: 'Authentication failed: Invalid username or password',
    evaluate(message) {
      const [authorizationId, name, password, excess] = textOf(message).split('\0', 4)
      if (!name || !password || excess !== undefined) return failed('malformed message')
      const expected = digests.get(name)
      const isSame = timingSafeEqual(digestOf(password), expected ?? decoy)
      if (expected === undefined) return failed('unknown user')
      if (!isSame) return failed(`wrong password for ${name}`)
      if (authorizationId !== '' && authorizationId !== name) {
        return failed(`user ${name} tried to act as another user`)
      }
      return { kind: 'complete', message: new Uint8Array(), identity: { name } }
    },
  }
}

export function plainLogin(username: string, password: string): SaslLogin {
  return {
    mechanism: 'PLAIN',
    username,
    begin() {
      const unsent = [Buffer.from(`\0${username}\0${password}`)]
      return { respond: () => Promise.resolve(unsent.pop()) }
    },
  }
}
