import { loginModules } from '@samsa/security'
import type { Labels } from '../kube/objects.ts'

const escapes: Labels = { '\n': 'n', '\r': 'r' }

/** Builds a `sasl.jaas.config` value. */
export function jaasOf(
  mechanism: keyof typeof loginModules,
  username: string,
  password: string,
): string {
  return `${loginModules[mechanism]} required username=${quoted(username)} password=${quoted(password)};`
}

/** Quotes a string for JAAS. `JSON.stringify` cannot be used, because JAAS has no \u escapes. */
function quoted(text: string): string {
  return `"${text.replaceAll(/["\\\n\r]/g, (sign) => `\\${escapes[sign] ?? sign}`)}"`
}
