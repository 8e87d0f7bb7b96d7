import { stringify } from 'yaml'
import type { KubeObject } from '../kube/objects.ts'
import { kubectlScalars } from './kubectl-scalars.ts'

/**
 * Serializes each object as a YAML document. Quotes any string that kubectl, YAML 1.1 or YAML 1.2 would parse as
 * another type.
 */
export function manifestsText(objects: readonly KubeObject[]): string {
  const options = {
    customTags: [...kubectlScalars],
    compat: 'yaml-1.1',
    aliasDuplicateObjects: false,
    lineWidth: 0,
  }
  return objects.map((object) => `---\n${stringify(object, options)}`).join('')
}
