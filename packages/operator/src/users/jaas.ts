import { loginModules } from '@samsa/security'
import type { Labels } from '../kube/objects.ts'

const escapes: Labels = { '\n': 'n', '\r': 'r' }

/** A value of `sasl.jaas.config`. */
export function jaasOf(
  mechanism: keyof typeof loginModules,
  username: string,
  password: string,
): string {
  return `${loginModules[mechanism]} required username=${quoted(username)} password=${quoted(password)};`
}

/** JAAS has no \u, which JSON would write. */
function quoted(text: string): string {
  return `"${text.replaceAll(/["\\\n\r]/g, (sign) => `\\${escapes[sign] ?? sign}`)}"`
}
