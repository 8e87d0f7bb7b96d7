import type { WatchEvent } from '../kube/api.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import type { KubeObject } from '../kube/objects.ts'
import { jsonOf, type KubeStatus, withoutManagedFields } from './kube-response.ts'

/** Maximum length of a watch event. etcd limits objects to 1.5 MiB by default, and their JSON is larger. */
export const LINE_CHARACTERS_MAX: number = 8 * 1024 * 1024

type Line<Of> =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK'; readonly object: Of }
  | { readonly type: 'ERROR'; readonly object: KubeStatus }

/**
 * Returns a parser for a watch stream, which accepts text split at any point and calls `onEvent` for each event. It
 * throws `KubeError` for an `ERROR` event.
 */
export function watchLines<Of extends KubeObject>(
  what: string,
  onEvent: (event: WatchEvent<Of>) => void,
): (text: string) => void {
  let begun = ''
  return (text) => {
    const lines = text.split('\n')
    lines[0] = begun + lines[0]
    begun = lines.pop() ?? ''
    for (const line of lines) {
      if (line.trim() !== '') onEvent(eventOf(jsonOf(line, what) as Line<Of>, what))
    }
    if (begun.length <= LINE_CHARACTERS_MAX) return
    const reason = `an event is longer than ${LINE_CHARACTERS_MAX} characters`
    throw new KubeError(httpStatus.none, `cannot ${what}: ${reason}.`)
  }
}

function eventOf<Of extends KubeObject>(line: Line<Of>, what: string): WatchEvent<Of> {
  if (line.type === 'ERROR') {
    const { code = httpStatus.none, message } = line.object
    throw new KubeError(code, `cannot ${what} (${code}): ${message}`)
  }
  const { type, object } = line
  if (type === 'BOOKMARK') return { type, resourceVersion: object.metadata.resourceVersion ?? '' }
  return { type, object: withoutManagedFields(object) }
}
