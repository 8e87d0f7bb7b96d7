import type { ConfigOf, UnsupportedKey } from '@samsa/connect/api'

export const confluentKeys = {
  'http.api.url': {
    type: 'string',
    about: 'The URL, with [placeholders](#urls) in its path or query.',
  },
  'request.method': {
    type: 'string',
    default: 'POST',
    oneOf: ['POST', 'PUT', 'PATCH'],
    about: 'The HTTP method.',
  },
  headers: {
    type: 'string',
    default: '',
    about: 'Headers, such as `Accept:text/plain|X-Source:kafka`.',
  },
  'sensitive.headers': {
    type: 'password',
    default: '',
    about:
      'More headers. The REST API masks both keys, unless `headers` has only standard content headers.',
  },
  'header.separator': { type: 'string', default: '|', about: 'The separator of headers.' },
  'request.body.format': {
    type: 'string',
    default: 'string',
    oneOf: ['string', 'json'],
    about: 'With `string`, text and bytes are sent as they are.',
  },
  'batch.max.size': { type: 'int', default: 1, min: 1, about: 'The most records in a request.' },
  'batch.json.as.array': {
    type: 'boolean',
    default: true,
    about: 'Whether a JSON body is an array. If it is, the next three keys must not change that.',
  },
  'batch.prefix': { type: 'string', default: '', about: 'The start of a body.' },
  'batch.separator': { type: 'string', default: ',', about: 'The text between records.' },
  'batch.suffix': { type: 'string', default: '', about: 'The end of a body.' },
  'behavior.on.null.values': {
    type: 'string',
    default: 'ignore',
    oneOf: ['ignore', 'log', 'delete', 'fail'],
    about: 'What to do with a tombstone. `delete` sends a DELETE request.',
  },
  'behavior.on.error': {
    type: 'string',
    default: 'fail',
    oneOf: ['fail', 'log', 'ignore'],
    about:
      'With `log` or `ignore`, a rejected record is logged and skipped even without `errors.tolerance=all`.',
  },
  'auth.type': {
    type: 'string',
    default: 'NONE',
    oneOf: ['NONE', 'BASIC', 'BEARER', 'OAUTH2'],
    about: 'The type of authentication.',
  },
  'connection.user': { type: 'string', default: '', about: 'The user for `BASIC`.' },
  'connection.password': { type: 'password', default: '', about: 'The password for `BASIC`.' },
  'bearer.token': { type: 'password', default: '', about: 'The token for `BEARER`.' },
  'oauth2.token.url': { type: 'string', default: '', about: 'The token endpoint.' },
  'oauth2.client.id': { type: 'string', default: '', about: 'The client ID.' },
  'oauth2.client.secret': { type: 'password', default: '', about: 'The client secret.' },
  'oauth2.client.auth.mode': {
    type: 'string',
    default: 'header',
    oneOf: ['header', 'url'],
    about: 'Sends both in a Basic `header`, or with `url` in the form.',
  },
  'oauth2.client.scope': { type: 'string', default: 'any', about: 'The scope. Empty for none.' },
  'oauth2.token.property': {
    type: 'string',
    default: 'access_token',
    about: 'The member of the response that has the token.',
  },
  'max.retries': {
    type: 'int',
    default: 10,
    min: 0,
    about: 'The retries of a request before its records are rejected.',
  },
  'retry.on.status.codes': {
    type: 'list',
    default: ['400-'],
    about: 'The statuses that get those retries, such as `409,500-599`.',
  },
  'retry.backoff.ms': {
    type: 'int',
    default: 3000,
    min: 0,
    about: 'The least time before a retry.',
  },
  'http.request.timeout.ms': {
    type: 'int',
    default: 30000,
    min: 1,
    about: 'The time limit of a request, including connecting.',
  },
  'https.ssl.truststore.location': {
    type: 'string',
    default: null,
    about: "The trusted certificates. Kafka's other `ssl.*` keys work with this prefix too.",
  },
  'https.ssl.keystore.location': {
    type: 'string',
    default: null,
    about: 'The client certificate.',
  },
  'https.host.verifier.enabled': {
    type: 'boolean',
    default: true,
    about: "Whether the server's certificate must match its host name.",
  },
} as const

export const unsupportedConfluentKeys: readonly UnsupportedKey[] = [
  { key: 'regex.patterns', advice: 'Change values with a transform.' },
  { key: 'regex.replacements', advice: 'Change values with a transform.' },
  { key: 'batch.key.pattern', advice: 'Consecutive records with the same URL form a batch.' },
  { key: 'oauth2.jwt.enabled', unless: ['false'] },
  { key: 'oauth2.client.headers' },
  { key: 'oauth2.client.auth.encode.credentials', unless: ['false'] },
  { key: 'http.proxy.host' },
]

export const aivenKeys = {
  'http.url': {
    type: 'string',
    about: 'The URL, with [placeholders](#urls) in its path or query.',
  },
  'http.authorization.type': {
    type: 'string',
    oneOf: ['none', 'static', 'oauth2'],
    about: 'The type of authentication.',
  },
  'http.headers.authorization': {
    type: 'password',
    default: '',
    about: 'The `Authorization` header for `static`.',
  },
  'http.headers.content.type': { type: 'string', default: '', about: 'The `Content-Type` header.' },
  'http.headers.additional': { type: 'list', default: [], about: 'More headers, as `name:value`.' },
  'http.timeout': {
    type: 'int',
    default: 30,
    min: 1,
    max: 86400,
    about: 'The time limit of a request, in seconds.',
  },
  'http.ssl.truststore.location': {
    type: 'string',
    default: null,
    about: 'The trusted certificates.',
  },
  'http.ssl.truststore.password': {
    type: 'password',
    default: null,
    about: 'The password of that file.',
  },
  'oauth2.access.token.url': { type: 'string', default: '', about: 'The token endpoint.' },
  'oauth2.client.id': { type: 'string', default: '', about: 'The client ID.' },
  'oauth2.client.secret': { type: 'password', default: '', about: 'The client secret.' },
  'oauth2.client.authorization.mode': {
    type: 'string',
    default: 'header',
    oneOf: ['header', 'url'],
    about: 'Sends both in a Basic `header`, or with `url` in the form.',
  },
  'oauth2.client.scope': { type: 'string', default: '', about: 'The scope.' },
  'oauth2.grant.type': { type: 'string', default: 'client_credentials', about: 'The grant type.' },
  'oauth2.request.grant.type.property': {
    type: 'string',
    default: 'grant_type',
    about: "The grant type's name in the form.",
  },
  'oauth2.request.client.id.property': {
    type: 'string',
    default: 'client_id',
    about: "The ID's name in the form.",
  },
  'oauth2.request.client.secret.property': {
    type: 'string',
    default: 'client_secret',
    about: "The secret's name in the form.",
  },
  'oauth2.response.token.property': {
    type: 'string',
    default: 'access_token',
    about: 'The member of the response that has the token.',
  },
  'batching.enabled': {
    type: 'boolean',
    default: false,
    about: 'Whether a request may have several records. The next four keys apply only then.',
  },
  'batch.max.size': { type: 'int', default: 500, min: 1, about: 'The most records in a request.' },
  'batch.prefix': { type: 'string', default: '', about: 'The start of a body.' },
  'batch.separator': {
    type: 'string',
    default: null,
    about: 'The text between records. By default a line feed.',
  },
  'batch.suffix': {
    type: 'string',
    default: null,
    about: 'The end of a body. By default a line feed.',
  },
  'decimal.format': {
    type: 'string',
    default: 'BASE64',
    oneOf: ['BASE64', 'NUMERIC'],
    about: 'Decimals in JSON.',
  },
  'max.retries': {
    type: 'int',
    default: 1,
    min: 0,
    about: 'The retries of a request before its records are rejected.',
  },
  'retry.backoff.ms': {
    type: 'int',
    default: 3000,
    min: 0,
    about: 'The least time before a retry.',
  },
} as const

export const unsupportedAivenKeys: readonly UnsupportedKey[] = [
  {
    key: 'http.ssl.trust.all.certs',
    unless: ['false'],
    advice: 'Set http.ssl.truststore.location.',
  },
  { key: 'http.proxy.host' },
]

export type ConfluentConfig = ConfigOf<typeof confluentKeys>
export type AivenConfig = ConfigOf<typeof aivenKeys>
