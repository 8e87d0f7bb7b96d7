import type { Labels } from '../kube/objects.ts'

export type PluginKind = 'source' | 'sink' | 'converter' | 'transformation' | 'predicate'

/** Whether a worker has a plug-in of one of these kinds with this name, alias or short name. */
export type HasPlugin = (kinds: readonly PluginKind[], name: string) => boolean

/** Describes the classes in a connector's or worker's config that `hasPlugin` does not know. */
export function describeMissingClasses(config: Labels, hasPlugin: HasPlugin): string[] {
  const typeKeysOf = (list: string): string[] =>
    (config[list] ?? '').split(',').map((alias) => `${list}.${alias.trim()}.type`)
  const groups: readonly (readonly [readonly PluginKind[], readonly string[]])[] = [
    [['source', 'sink'], ['connector.class']],
    [['converter'], ['key.converter', 'value.converter', 'header.converter']],
    [['transformation'], typeKeysOf('transforms')],
    [['predicate'], typeKeysOf('predicates')],
  ]
  return groups.flatMap(([kinds, keys]) =>
    keys.flatMap((key) => {
      const name = config[key]?.trim()
      // Only the worker can resolve a config provider's placeholder.
      if (!name || name.includes('${') || hasPlugin(kinds, name)) return []
      return `Class ${name}, referenced in ${key}, is not built in.`
    }),
  )
}
