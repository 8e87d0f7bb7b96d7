import type { Plugin } from '../api/index.ts'

export interface NamedPlugin {
  readonly kind: Plugin['kind']
  readonly name: string
  readonly aliases?: readonly string[] | undefined
}

/** The endings that Apache Kafka lets a config leave out of a class name. */
const optionalEndings: Readonly<Record<Plugin['kind'], string>> = {
  source: 'Connector',
  sink: 'Connector',
  transformation: 'Transformation',
  predicate: 'Predicate',
  converter: 'Converter',
}

/** Classes whose short names mean Confluent's AvroConverter and Apache's ByteArrayConverter. */
const withoutShortName: ReadonlySet<string> = new Set([
  'io.apicurio.registry.utils.converter.AvroConverter',
  'io.debezium.converters.ByteArrayConverter',
])

/**
 * Returns the plug-ins that a name in a config stands for: the first with that name or alias, or else all with that
 * short name, such as `FileStreamSinkConnector` or `FileStreamSink`. Several results mean that the name is ambiguous.
 */
export function matchPlugins<Each extends NamedPlugin>(
  plugins: readonly Each[],
  kinds: readonly Plugin['kind'][],
  name: string,
): readonly Each[] {
  const wanted = name.trim()
  const candidates = plugins.filter(({ kind }) => kinds.includes(kind))
  const exact =
    candidates.find((plugin) => plugin.name === wanted) ??
    candidates.find((plugin) => plugin.aliases?.includes(wanted))
  if (exact !== undefined) return [exact]
  return candidates.filter(({ kind, name: fullName, aliases = [] }) =>
    [fullName, ...aliases].some((each) => {
      if (withoutShortName.has(each)) return false
      const short = each.slice(each.lastIndexOf('.') + 1)
      const inner = short.slice(short.lastIndexOf('$') + 1)
      return short === wanted || inner === wanted || short === wanted + optionalEndings[kind]
    }),
  )
}

/** Finds a plug-in by name, alias or short class name. Returns undefined if the name is unknown or ambiguous. */
export function findPlugin<Each extends NamedPlugin>(
  plugins: readonly Each[],
  kinds: readonly Plugin['kind'][],
  name: string,
): Each | undefined {
  const matches = matchPlugins(plugins, kinds, name)
  return matches.length === 1 ? matches[0] : undefined
}
