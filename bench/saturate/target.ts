import { readFile } from 'node:fs/promises'
import { type Address, parseProperties, type TlsSettings } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { type ClientSecurity, readClientSecurity } from '@samsa/security'

/** The address and TLS settings of the listener under load. */
export interface LoadTarget extends Address {
  readonly tls?: TlsSettings | undefined
}

/** Adds the TLS settings from `commandConfig`, a file of Kafka client properties, to the address. */
export async function readTarget(
  address: Address,
  commandConfig: string | undefined,
): Promise<LoadTarget> {
  if (commandConfig === undefined) return address
  const parsed = parseProperties(await readFile(commandConfig, 'utf8'))
  if (!parsed.ok) throw new Error(`${commandConfig}: ${parsed.failure}`)
  const { login, tls } = await readClientSecurity(parsed.value, { ...createNodeDoors(), readFile })
  if (login !== undefined)
    throw new Error(
      `${commandConfig}: the load generator does not support SASL; use SSL without SASL`,
    )
  return { ...address, tls: tls?.() }
}

export function securityOf({ tls }: LoadTarget): ClientSecurity | undefined {
  return tls && { tls: () => tls }
}
