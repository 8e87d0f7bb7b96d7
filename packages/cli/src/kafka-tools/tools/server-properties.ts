import { existsSync } from 'node:fs'
import type { ConfigSources } from '@samsa/broker'
import { readPropertiesFile } from '../../frame/properties-file.ts'
import { JavaException } from '../java-exception.ts'

/** Reads a node's server.properties. As in Apache Kafka's tools, `KAFKA_*` variables do not override it. */
export async function readServerProperties(path: string): Promise<ConfigSources> {
  if (!existsSync(path)) throw new JavaException('java.nio.file.NoSuchFileException', path)
  return { propertiesText: (await readPropertiesFile(path)).text, environment: {} }
}
