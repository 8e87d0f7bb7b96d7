/**
 * Config providers, through which a node's or a service's config file refers to the files and environment variables of its
 * pod.
 */
import { mountPaths } from './names.ts'
import type { Property } from './properties.ts'

const PROVIDERS = 'config.providers'
const FILES = 'strimzidir'
const VARIABLES = 'strimzienv'
const PACKAGE = 'org.apache.kafka.common.config.provider'

export const fileIn = (directory: string, name: string): string =>
  `\${${FILES}:${directory}:${name}}`
export const variableNamed = (name: string): string => `\${${VARIABLES}:${name}}`

/** The settings with which a client's properties can use `fileIn`. */
export const fileProviderProperties: readonly Property[] = [
  [PROVIDERS, FILES],
  [`${PROVIDERS}.${FILES}.class`, `${PACKAGE}.DirectoryConfigProvider`],
]

/** Builds the config provider settings: the operator's providers, added to those in the user's configuration. */
export function providerProperties(given: ReadonlyMap<string, string>): Property[] {
  const { certificates, init, trustBundle } = mountPaths
  return [
    [PROVIDERS, [given.get(PROVIDERS), FILES, VARIABLES].filter(Boolean).join(',')],
    [`${PROVIDERS}.${FILES}.class`, `${PACKAGE}.DirectoryConfigProvider`],
    [`${PROVIDERS}.${FILES}.param.allowed.paths`, [certificates, trustBundle, init].join(',')],
    [`${PROVIDERS}.${VARIABLES}.class`, `${PACKAGE}.EnvVarConfigProvider`],
  ]
}
