import type { Pod } from '../kube/objects.ts'
import { annotation } from '../resources/labels.ts'

/** Whether an existing pod was created from the StrimziPodSet's current definition. */
export function isPodCurrent(live: Pod, listed: Pod): boolean {
  return revisionOf(live) === revisionOf(listed)
}

function revisionOf({ metadata }: Pod): string | undefined {
  return metadata.annotations?.[annotation.revision]
}
