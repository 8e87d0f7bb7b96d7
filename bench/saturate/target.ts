import { readFile } from 'node:fs/promises'
import { type Address, parseProperties, type TlsSettings } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { type ClientSecurity, readClientSecurity, type SaslLogin } from '@samsa/security'

/** The address and security settings of the listener under load. */
export interface LoadTarget extends Address {
  readonly tls?: TlsSettings | undefined
  readonly login?: SaslLogin | undefined
}

/** Adds the TLS and SASL settings from `commandConfig`, a file of Kafka client properties, to the address. */
export async function readTarget(
  address: Address,
  commandConfig: string | undefined,
): Promise<LoadTarget> {
  if (commandConfig === undefined) return address
  const parsed = parseProperties(await readFile(commandConfig, 'utf8'))
  if (!parsed.ok) throw new Error(`${commandConfig}: ${parsed.failure}`)
  const { login, tls } = await readClientSecurity(parsed.value, { ...createNodeDoors(), readFile })
  return { ...address, tls: tls?.(), login }
}

export function securityOf({ login, tls }: Omit<LoadTarget, keyof Address>): ClientSecurity {
  return { ...(tls && { tls: () => tls }), ...(login && { login }) }
}
