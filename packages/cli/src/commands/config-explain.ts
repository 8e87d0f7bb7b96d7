import { command, ExitCode, type Command } from '../frame/command.ts'
import { optionalWord } from '../frame/option.ts'
import { outputOption, show } from '../frame/output.ts'
import { boolean, list, nullable, object, string } from '../frame/shape.ts'

const json = list(
  'the config keys named KEY (a topic key and a broker key can share a name), or else all keys that contain KEY',
  object('', {
    name: string('', 'retention.ms'),
    scope: string(
      'what the config key applies to: topic, broker, group or client metrics',
      'topic',
    ),
    meaning: string('', 'Age after which segments are deleted, …'),
    type: string("the config key's data type, as Kafka names it", 'long'),
    default: nullable(string("the config key's default value; null if there is none", '604800000')),
    takes: string('the values that the config key accepts', 'an integer from -1'),
    update: string(
      'how the key can be updated: read-only (requires a restart), per-broker or cluster-wide',
      'cluster-wide',
    ),
    fallbacks: list(
      'broker config keys whose values apply if this config key is not set',
      string('', 'log.retention.ms'),
    ),
    isUsed: boolean('false if the key is accepted but has no effect in Samsa', true),
  }),
)

export const configExplainCommand: Command = command({
  words: {
    key: optionalWord(
      'KEY',
      'a broker, topic, group or client metrics config key; a partial name lists all matching keys, and no ' +
        'KEY lists all keys',
    ),
  },
  options: outputOption,
  examples: [
    { line: 'samsa config explain retention.ms' },
    { line: 'samsa config explain log.cleaner' },
  ],
  json,

  async run({ words: { key = '' }, options, terminal }) {
    // Loaded lazily, because the config key definitions are part of the broker package.
    const { formatFoundKeys, findKeys } = await import('../node/explain-key.ts')
    const found = findKeys(key)
    const described = found.keys.map((it) => ({
      name: it.name,
      scope: it.scope,
      meaning: it.meaning,
      type: it.type,
      default: it.defaultText,
      takes: it.validValues,
      update: it.update,
      fallbacks: it.behind,
      isUsed: it.isUsed,
    }))
    await show(terminal, options.output, json, described, () => formatFoundKeys(found))
    return ExitCode.done
  },
})
