import { readFile } from 'node:fs/promises'
import { type Address, parseProperties, type TlsSettings } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { type ClientSecurity, readClientSecurity } from '@samsa/security'

/** The listener under load. */
export interface Target extends Address {
  readonly tls?: TlsSettings | undefined
}

/** `commandConfig` is a file of Kafka's client properties. */
export async function readTarget(
  address: Address,
  commandConfig: string | undefined,
): Promise<Target> {
  if (commandConfig === undefined) return address
  const parsed = parseProperties(await readFile(commandConfig, 'utf8'))
  if (!parsed.ok) throw new Error(`${commandConfig}: ${parsed.failure}`)
  const { login, tls } = await readClientSecurity(parsed.value, { ...createNodeDoors(), readFile })
  if (login !== undefined)
    throw new Error(`${commandConfig}: the load does not log in; use SSL without SASL`)
  return { ...address, tls: tls?.() }
}

export function securityOf({ tls }: Target): ClientSecurity | undefined {
  return tls && { tls: () => tls }
}
