import type { FetchHttps } from '@samsa/base'
import { isProviderKey, resolvePlaceholders } from '@samsa/security'
import type { ServiceSettings } from '@samsa/service'
import type { Properties } from '../api/index.ts'
import { KubernetesProviders } from './kubernetes-providers.ts'

/**
 * Resolves the placeholders in a connector's config. Only declared providers count, unlike in the worker's own
 * settings, because a provider lets every user of the REST API read the worker's files or environment. Rejects with
 * `SecurityConfigError`.
 */
export async function resolveConfig(
  settings: Pick<ServiceSettings, 'secrets' | 'withPrefix'>,
  fetchHttps: FetchHttps | undefined,
  config: Properties,
): Promise<Properties> {
  const declared = new Map(
    [...settings.withPrefix('')].filter(
      ([key]) => key === 'config.providers' || isProviderKey(key),
    ),
  )
  const kubernetes = new KubernetesProviders(declared, settings.secrets, fetchHttps)
  const resolveValue = async (key: string, value: string): Promise<string> => {
    let resolved = ''
    // Each placeholder is resolved on its own, so that a secret that looks like a placeholder stays as it is.
    for (const part of value.split(/(\$\{[^{}]*\})/)) {
      resolved +=
        (await kubernetes.resolve(key, part)) ??
        resolvePlaceholders(key, new Map([...declared, [key, part]]), settings.secrets)
    }
    return resolved
  }
  const entries: [string, string][] = []
  for (const [key, value] of Object.entries(config)) {
    // Placeholders in a connector's name are not resolved: it identifies offsets and a group, and appears in logs.
    const isLiteral = !value.includes('${') || key === 'name' || key.startsWith('config.providers')
    entries.push([key, isLiteral ? value : await resolveValue(key, value)])
  }
  return Object.fromEntries(entries)
}
