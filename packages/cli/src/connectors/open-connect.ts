import type { ConnectApi } from './connect-api.ts'
import type { ConnectArgs } from './options.ts'

/** Loads the REST client only now, so that help and usage errors stay fast. */
export async function openConnect(given: ConnectArgs): Promise<ConnectApi> {
  return (await import('./connect-api.ts')).ConnectApi.open(given)
}
