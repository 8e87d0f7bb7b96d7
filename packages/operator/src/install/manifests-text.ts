import { stringify } from 'yaml'
import type { KubeObject } from '../kube/objects.ts'
import { kubectlScalars } from './kubectl-scalars.ts'

/** A YAML document each. A text has quotes where kubectl, YAML 1.1 or YAML 1.2 would take it for something else. */
export function manifestsText(objects: readonly KubeObject[]): string {
  const options = {
    customTags: [...kubectlScalars],
    compat: 'yaml-1.1',
    aliasDuplicateObjects: false,
    lineWidth: 0,
  }
  return objects.map((object) => `---\n${stringify(object, options)}`).join('')
}
