import {
  type Converter,
  type ConverterPlugin,
  parseConfig,
  type Properties,
} from '@samsa/connect/api'
import { corePlugins } from '@samsa/connect/plugins'

/** Creates a built-in converter for values, by its class name without the package. */
export function createConverter(name: string, properties: Properties): Converter {
  const plugin = corePlugins.find((each) => each.name.endsWith(`.${name}`)) as ConverterPlugin
  const { config } = parseConfig(plugin.config, properties)
  return plugin.create({ config, properties, logger: { log() {} } }, 'value')
}
