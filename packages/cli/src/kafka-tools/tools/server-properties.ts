import { existsSync } from 'node:fs'
import type { ConfigSources } from '@samsa/broker'
import { pickJavaVariables } from '@samsa/security'
import { readPropertiesFile } from '../../frame/properties-file.ts'
import type { Terminal } from '../../frame/terminal.ts'
import { JavaException } from '../java-exception.ts'

/**
 * Reads a node's server.properties. As in Apache Kafka's tools, `KAFKA_*` variables do not override it, but
 * `KAFKA_OPTS` in `environment` can name a JAAS file.
 */
export async function readServerProperties(
  path: string,
  environment: Terminal['environment'] = {},
): Promise<ConfigSources> {
  if (!existsSync(path)) throw new JavaException('java.nio.file.NoSuchFileException', path)
  const { text } = await readPropertiesFile(path)
  return { propertiesText: text, environment: pickJavaVariables(environment) }
}
