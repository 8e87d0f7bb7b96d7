// Logins with credentials that a service receives from its own clients, instead of from a JAAS configuration.
import type { Random } from '@samsa/base'
import type { SaslLogin } from '../client-security.ts'
import { SEPARATOR } from './oauth/oauth-server.ts'
import { tokenLogin } from './oauth/oauth-login.ts'
import { plainLogin } from './plain.ts'
import { scramMechanisms } from './scram/scram-credential.ts'
import { ScramLogin } from './scram/scram-login.ts'

/** `mechanism` is PLAIN or a SCRAM mechanism. The name and the password must not contain NUL. */
export function passwordLogin(
  mechanism: string,
  username: string,
  password: string,
  random: Random,
): SaslLogin {
  const scram = scramMechanisms.find(({ name }) => name === mechanism)
  if (scram === undefined) return plainLogin(username, password)
  return new ScramLogin(scram, { username, password, isToken: false }, random)
}

/** The token must have only the characters that RFC 6750 allows. */
export function bearerLogin(token: string | (() => Promise<string>)): SaslLogin {
  return tokenLogin(async () => {
    const current = typeof token === 'string' ? token : await token()
    return Buffer.from(['n,,', `auth=Bearer ${current}`, SEPARATOR].join(SEPARATOR))
  })
}
