import {
  type ConnectRecord,
  type ConverterPlugin,
  parseConfig,
  type Converter,
  type Properties,
} from '@samsa/connect/api'
import { corePlugins } from '@samsa/connect/plugins'
import { startHttpServer } from './http-server.ts'

export const converterNames: readonly string[] = ['Json', 'Avro', 'Protobuf', 'JsonSchema']

/** Starts a schema registry for one test, which accepts every schema. Returns the properties of its converters. */
export async function startRegistry(): Promise<Properties> {
  const schemas: string[] = []
  const { url } = await startHttpServer(({ method, path, body }) => ({
    body:
      method === 'POST'
        ? `{"id":${schemas.push(body)}}`
        : schemas[Number(/\d+/.exec(path)![0]) - 1]!,
  }))
  return { 'schema.registry.url': url }
}

export function createConverter(
  name: string,
  properties: Properties,
  warnings: string[] = [],
  part: 'key' | 'value' = 'value',
): Converter {
  const plugin = corePlugins.find((each) =>
    each.name.endsWith(`.${name}Converter`),
  ) as ConverterPlugin
  const { config } = parseConfig(plugin.config, properties)
  return plugin.create(
    {
      config,
      properties,
      logger: { log: () => {} },
      setWarning: (message) => void (warnings[0] = message),
    },
    part,
  )
}

/** Returns a source's record as a sink receives it. */
export async function passThrough(
  converter: Converter,
  record: ConnectRecord,
): Promise<ConnectRecord> {
  const { topic } = record
  const key = await converter.decode(
    topic,
    await converter.encode(topic, record.key ?? null, record.keySchema),
  )
  const value = await converter.decode(
    topic,
    await converter.encode(topic, record.value, record.valueSchema),
  )
  return {
    topic,
    key: key.value,
    keySchema: key.schema,
    value: value.value,
    valueSchema: value.schema,
  }
}
