import { splitList } from '@samsa/base'
import type { Settings } from './settings.ts'

export const PROTOCOL_MAP = 'listener.security.protocol.map'

/** The listener name in an item of `listeners` or of the protocol map. */
export function nameOf(item: string): string {
  return item.split(':')[0]!.toUpperCase()
}

/** A listener that the map leaves out is named after its security protocol. */
export function protocolOf(settings: Settings, listener: string): string {
  const item = splitList(settings.value(PROTOCOL_MAP)).find((it) => nameOf(it) === listener)
  return item?.split(':')[1]?.trim().toUpperCase() ?? listener
}
