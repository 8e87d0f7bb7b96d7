import type { UnsupportedKey } from '../api/index.ts'

/** The keys of every converter that uses a schema registry. `schema.registry.ssl.*` are Kafka's TLS properties. */
export const registryKeys = {
  'schema.registry.url': { type: 'list', about: "The registry's URLs, which are tried in turn." },
  'basic.auth.user.info': {
    type: 'password',
    default: null,
    about: 'A login, as `USER:PASSWORD`.',
  },
  'bearer.auth.token': { type: 'password', default: null, about: 'A bearer token.' },
  'auto.register.schemas': {
    type: 'boolean',
    default: true,
    about: 'Whether new schemas are registered.',
  },
  'use.latest.version': {
    type: 'boolean',
    default: false,
    about: "Whether to write with the subject's latest schema.",
  },
  'use.schema.id': { type: 'int', default: -1, about: 'The ID of the schema to write with.' },
  'normalize.schemas': {
    type: 'boolean',
    default: false,
    about: 'Whether the registry normalizes schemas.',
  },
  'samsa.skip.rules': {
    type: 'boolean',
    default: false,
    about: "Whether to write without running the schema's rules.",
  },
  'key.subject.name.strategy': {
    type: 'string',
    default: 'TopicNameStrategy',
    about: 'Or RecordNameStrategy or TopicRecordNameStrategy.',
  },
  'value.subject.name.strategy': {
    type: 'string',
    default: 'TopicNameStrategy',
    about: 'The same for values.',
  },
  'ignore.default.for.nullables': {
    type: 'boolean',
    default: true,
    about: "If false, a null becomes the field's default value.",
  },
} as const

export const scrubKeys = {
  'scrub.invalid.names': {
    type: 'boolean',
    default: false,
    about: 'Whether invalid characters in names become underscores.',
  },
} as const

const serializers = 'io.confluent.kafka.serializers'
const off = ['false']

export const unsupportedRegistryKeys: readonly UnsupportedKey[] = [
  { key: 'use.schema.guid' },
  { key: 'use.latest.with.metadata' },
  { key: 'context.name.strategy', unless: [`${serializers}.context.NullContextNameStrategy`] },
  { key: '*.schema.id.serializer', unless: [`${serializers}.schema.id.PrefixSchemaIdSerializer`] },
  {
    key: '*.schema.id.deserializer',
    unless: [
      `${serializers}.schema.id.PrefixSchemaIdDeserializer`,
      `${serializers}.schema.id.DualSchemaIdDeserializer`,
    ],
  },
  { key: 'rule.executors*' },
  { key: 'rule.actions*' },
  { key: 'validation.rules.execution', unless: ['DISABLED'] },
  { key: 'propagate.schema.tags', unless: off },
  { key: '*proxy.host' },
  { key: 'generalized.sum.type.support', unless: off },
  { key: 'flatten.singleton.unions', unless: ['true'] },
  { key: 'allow.optional.map.keys', unless: off },
  { key: 'discard.type.doc.default', unless: off },
  { key: 'preserve.additional.properties', unless: off },
  { key: 'json.indent.output', unless: off },
  { key: 'skip.known.types', unless: ['true'] },
  { key: 'int.for.enums', unless: off },
  { key: 'flatten.unions', unless: off },
  { key: 'generate.struct.for.nulls', unless: off },
  { key: 'generate.index.for.unions', unless: ['true'] },
  { key: 'wrapper.for.raw.primitives', unless: ['true'] },
]
