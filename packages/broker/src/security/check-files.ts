import type { Doors, TlsServing } from '@samsa/base'
import {
  checkSasl,
  ConfigError,
  type ConfigSources,
  loadStaticConfig,
  usesSasl,
} from '@samsa/config'
import { principalMapping, SecurityConfigError } from '@samsa/security'
import { readJaasFile } from './sasl/jaas-file.ts'
import { readTlsEnds } from './tls/tls-ends.ts'
import { TlsInputs } from './tls/tls-inputs.ts'
import { tlsPropertiesOf, tlsUsesOf } from './tls/tls-uses.ts'

/**
 * Checks the keystores and the JAAS file, which the general configuration check (`reportConfig`) does not read.
 * Skips the check, returning no errors, if the configuration itself cannot be loaded.
 */
export async function checkSecurityFiles(
  sources: ConfigSources,
  { clock, disk, net }: Pick<Doors, 'clock' | 'disk'> & { readonly net: { tls(): TlsServing } },
): Promise<ConfigError[]> {
  const loaded = loadStaticConfig(sources)
  if (!loaded.ok) return []
  const config = loaded.value
  const layers = { given: config.given, perBroker: new Map(), clusterDefault: new Map() }
  try {
    for (const use of tlsUsesOf(config)) {
      const inputs = new TlsInputs(tlsPropertiesOf(layers, use), disk)
      if (use.isServed) principalMapping(inputs)
      await readTlsEnds(use, inputs, net.tls(), clock.wallMs())
    }
    return usesSasl(config) ? checkSasl(config, await readJaasFile(config, disk)) : []
  } catch (error) {
    if (!(error instanceof SecurityConfigError)) throw error
    return [new ConfigError('CONFIG_INVALID', error.key, error.message)]
  }
}
