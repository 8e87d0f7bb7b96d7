export const extractKeys = {
  'delete.tombstone.handling.mode': {
    type: 'string',
    default: null,
    oneOf: ['tombstone', 'delete-to-tombstone', 'drop', 'rewrite', 'rewrite-with-tombstone'],
    about: 'What a delete becomes. By default, `tombstone`.',
  },
  'delete.handling.mode': {
    type: 'string',
    default: 'none',
    oneOf: ['none', 'drop', 'rewrite'],
    about: 'The older key for deletes.',
  },
  'drop.tombstones': { type: 'boolean', default: true, about: 'The older key for tombstones.' },
  'add.fields': {
    type: 'list',
    default: [],
    about: 'Metadata to add to the value, such as `op,table,source.ts_ms:time`.',
  },
  'add.fields.prefix': { type: 'string', default: '__', about: 'The prefix of the added fields.' },
  'add.headers': { type: 'list', default: [], about: 'Metadata to add as headers.' },
  'add.headers.prefix': {
    type: 'string',
    default: '__',
    about: 'The prefix of the added headers.',
  },
  'route.by.field': {
    type: 'string',
    default: '',
    about: 'A column whose value becomes the topic.',
  },
  'replace.null.with.default': {
    type: 'boolean',
    default: false,
    about: "Whether null becomes the column's default.",
  },
} as const

export const outboxKeys = {
  'table.field.event.id': {
    type: 'string',
    default: 'id',
    about: 'The column for the header `id`.',
  },
  'table.field.event.key': {
    type: 'string',
    default: 'aggregateid',
    about: 'The column for the key.',
  },
  'table.field.event.payload': {
    type: 'string',
    default: 'payload',
    about: 'The column for the value.',
  },
  'table.field.event.timestamp': {
    type: 'string',
    default: null,
    about: "The column for the record's timestamp.",
  },
  'table.field.event.schema.version': {
    type: 'string',
    default: null,
    about: "The column for the version of the envelope's schema.",
  },
  'table.fields.additional.placement': {
    type: 'list',
    default: [],
    about:
      'More columns, as `column:header`, `column:envelope` or `column:partition`, with an optional `:name`.',
  },
  'table.field.additional.missing': {
    type: 'string',
    default: 'error',
    oneOf: ['error', 'ignore'],
    about: 'What to do if such a column does not exist.',
  },
  'table.op.invalid.behavior': {
    type: 'string',
    default: 'warn',
    oneOf: ['warn', 'error', 'fatal'],
    aliases: ['debezium.op.invalid.behavior'],
    about: 'Whether an update is logged and dropped, or fails the task.',
  },
  'table.expand.json.payload': {
    type: 'boolean',
    default: false,
    about: 'Whether a JSON payload becomes a struct.',
  },
  'table.json.payload.null.behavior': {
    type: 'string',
    default: 'ignore',
    oneOf: ['ignore', 'optional_bytes'],
    about: 'Whether that struct keeps fields that are null.',
  },
  'table.json.payload.empty.array.behavior': {
    type: 'string',
    default: 'ignore',
    oneOf: ['ignore', 'optional_string'],
    about: 'Whether it keeps empty arrays.',
  },
  'field.name.adjustment.mode': {
    type: 'string',
    default: 'none',
    oneOf: ['none', 'avro', 'avro_unicode'],
    about: 'How to replace characters of its field names that Avro does not allow.',
  },
  'route.by.field': {
    type: 'string',
    default: 'aggregatetype',
    about: 'The column that chooses the topic.',
  },
  'route.topic.regex': {
    type: 'string',
    default: '(?<routedByValue>.*)',
    about: "The pattern for that column's value.",
  },
  'route.topic.replacement': {
    type: 'string',
    default: 'outbox.event.${routedByValue}',
    about: 'The name of the topic.',
  },
  'route.tombstone.on.empty.payload': {
    type: 'boolean',
    default: false,
    about: 'Whether an empty payload becomes a tombstone.',
  },
} as const

export const routerKeys = {
  'topic.regex': { type: 'string', about: 'The pattern for the topics to merge.' },
  'topic.replacement': { type: 'string', about: 'The name of the merged topic.' },
  'key.enforce.uniqueness': {
    type: 'boolean',
    default: true,
    about: 'Whether keys get a field that names their table.',
  },
  'key.field.name': {
    type: 'string',
    default: null,
    about: 'The name of that field. By default, `__dbz__physicalTableIdentifier`.',
  },
  'key.field.regex': {
    type: 'string',
    default: null,
    about: "A pattern that derives that field's value from the old topic.",
  },
  'key.field.replacement': {
    type: 'string',
    default: null,
    about: 'The replacement for that pattern.',
  },
  'schema.name.adjustment.mode': {
    type: 'string',
    default: 'none',
    oneOf: ['none', 'avro', 'avro_unicode'],
    about: 'How to replace characters of schema names that Avro does not allow.',
  },
} as const

export const changedStateKeys = {
  'header.changed.name': {
    type: 'string',
    default: null,
    about: 'The header that lists the columns that an update changed.',
  },
  'header.unchanged.name': {
    type: 'string',
    default: null,
    about: 'The header that lists the other columns.',
  },
} as const

export const headerToValueKeys = {
  headers: { type: 'list', about: 'The headers that become fields.' },
  fields: {
    type: 'list',
    about: 'The fields, in the order of `headers`. They may be nested, as in `source.trace`.',
  },
  operation: {
    type: 'string',
    oneOf: ['move', 'copy'],
    about: 'Whether the headers are removed or kept.',
  },
} as const

export const partitionRoutingKeys = {
  'partition.payload.fields': {
    type: 'list',
    about:
      'The fields to hash, such as `change.id`. `change` is `before` in a delete, else `after`.',
  },
  'partition.topic.num': { type: 'int', min: 1, about: "The number of the topic's partitions." },
  'partition.hash.function': {
    type: 'string',
    default: 'java',
    oneOf: ['java', 'murmur'],
    about: 'The hash function.',
  },
} as const

export const timezoneKeys = {
  'converted.timezone': {
    type: 'string',
    about: 'A time zone such as `Europe/Prague`, or an offset such as `+05:30`.',
  },
  'include.list': {
    type: 'list',
    default: [],
    about: 'What to convert, as `source:TABLE` or `topic:TOPIC` with an optional `:FIELD`.',
  },
  'exclude.list': { type: 'list', default: [], about: 'What not to convert, in the same form.' },
} as const
