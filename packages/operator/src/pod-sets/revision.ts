import type { Pod } from '../kube/objects.ts'
import { annotation } from '../resources/labels.ts'

/** Whether `live` was made from what its set says of it now. */
export function isPodCurrent(live: Pod, listed: Pod): boolean {
  return revisionOf(live) === revisionOf(listed)
}

function revisionOf({ metadata }: Pod): string | undefined {
  return metadata.annotations?.[annotation.revision]
}
