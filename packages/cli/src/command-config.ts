import { type Address, type Doors, parseProperties } from '@samsa/base'
import { fetchHttps } from '@samsa/base/node'
import { type ClientSecurity, readClientSecurity, SecurityConfigError } from '@samsa/security'
import { addressesOf } from './broker-options.ts'
import { CommandError } from './command-error.ts'
import { propertiesFileOf } from './properties-file.ts'
import { readSmallFile } from './read-small-file.ts'

/** What commands take from a file of Kafka's client properties. */
export interface CommandConfig {
  readonly security: ClientSecurity
  readonly bootstrap: readonly Address[] | undefined
  readonly clientId: string | undefined
}

const CLIENT_ID_BYTES_MAX = 32_767

/** Rejects with `UsageError` or `CommandError`. */
export async function readCommandConfig(path: string, doors: Doors): Promise<CommandConfig> {
  const { text } = await propertiesFileOf(path)
  const parsed = parseProperties(text)
  if (!parsed.ok) throw new CommandError(`${path}, ${parsed.failure}.`)
  if (text.includes('\0') || text.startsWith('-----BEGIN')) {
    throw new CommandError(
      `${path} is no properties file: --command-config takes lines like security.protocol=SSL.`,
    )
  }
  const textOf = (key: string): string | undefined => parsed.value.get(key)?.trim() || undefined
  // Java's client skips a protocol before an address.
  const servers = textOf('bootstrap.servers')?.replace(/\b\w+:\/\//g, '')
  const clientId = textOf('client.id')
  if (Buffer.byteLength(clientId ?? '') > CLIENT_ID_BYTES_MAX) {
    throw new CommandError(`${path}: client.id is longer than ${CLIENT_ID_BYTES_MAX} bytes.`)
  }
  try {
    return {
      security: await readClientSecurity(parsed.value, {
        ...doors,
        readFile: readSmallFile,
        oauth: { fetchHttps, readFile: readSmallFile },
      }),
      bootstrap:
        servers === undefined ? undefined : addressesOf(servers, `${path}: bootstrap.servers`),
      clientId,
    }
  } catch (error) {
    if (!(error instanceof SecurityConfigError)) throw error
    throw new CommandError(`${path}: ${error.message}`, { cause: error })
  }
}
