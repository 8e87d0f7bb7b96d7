import { basename } from 'node:path'
import { type NewConnector, parseConnectorFile } from '@samsa/connect'
import { UsageError } from '../frame/usage-error.ts'
import { readPropertiesFile } from '../frame/properties-file.ts'

/** Reads a connector from a JSON, YAML or properties file. Rejects with `UsageError`. */
export async function readConnectorFile(path: string): Promise<NewConnector> {
  const { text } = await readPropertiesFile(path)
  try {
    return await parseConnectorFile(basename(path), text)
  } catch (error) {
    throw new UsageError(`${path}: ${(error as Error).message}.`)
  }
}
