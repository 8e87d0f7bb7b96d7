import { messageOf } from '@samsa/base'
import { findProxy, type HttpProxy, parseProxy } from '@samsa/base/node'
import { SettingsError } from '../runtime/settings-error.ts'
import type { Environment } from '../runtime/settings.ts'
import type { KubeconfigEntry } from './kubeconfig.ts'

/** As in kubectl, the cluster's `proxy-url` overrides the environment. Throws `SettingsError`. */
export function chooseProxy(
  cluster: KubeconfigEntry,
  server: URL,
  environment: Environment,
): HttpProxy | undefined {
  const own = cluster.text('proxy-url')
  try {
    if (own === undefined) return findProxy(server, environment)
    return parseProxy(own, `proxy-url of ${cluster.title}`)
  } catch (error) {
    throw new SettingsError(`${messageOf(error)}.`)
  }
}
