import type { Plugin } from './api/index.ts'
import { defineBinaryDataConverter } from './converters/binary-data-converter.ts'
import { simpleHeaderConverter } from './converters/header-converter.ts'
import { jsonConverter } from './converters/json-converter.ts'
import { simpleConverters } from './converters/simple-converters.ts'
import { apicurioAvroConverter } from './registry-converters/apicurio.ts'
import { registryConverters } from './registry-converters/converters.ts'
import { cast } from './transforms/cast.ts'
import { confluentTransforms } from './transforms/confluent.ts'
import { fieldTransforms } from './transforms/fields.ts'
import { headerTransforms } from './transforms/headers.ts'
import { reshapingTransforms } from './transforms/reshape.ts'
import { routingPlugins } from './transforms/routing.ts'
import { timestampConverter } from './transforms/timestamp-converter.ts'

export { findPlugin } from './common/plugin-names.ts'

const converters = [
  jsonConverter,
  ...simpleConverters,
  simpleHeaderConverter,
  ...registryConverters,
  apicurioAvroConverter,
]

/** The converters, transforms and predicates that every worker has. */
export const corePlugins: readonly Plugin[] = [
  ...converters,
  defineBinaryDataConverter(converters),
  ...cast,
  ...fieldTransforms,
  ...headerTransforms,
  ...reshapingTransforms,
  ...timestampConverter,
  ...routingPlugins,
  ...confluentTransforms,
]
