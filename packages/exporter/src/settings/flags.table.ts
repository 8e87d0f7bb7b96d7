import { exporterKeys } from './keys.table.ts'

/** A command-line flag of kafka_exporter. */
export interface ExporterFlag {
  /** The flag's name without the leading `--`. */
  readonly name: string
  /** The placeholder of the value in help, such as `FILE`. Null for a switch, which `--no-NAME` turns off. */
  readonly value: string | null
  readonly support: 'applied' | 'ignored' | 'unsupported'
  /** The flag's help text: what it does, why it has no effect, or why it is rejected. */
  readonly about: string
  /** The config key that takes the flag's value unchanged, if there is one. */
  readonly key?: string
}

function forKey(name: string, value: string | null, key: string = name): ExporterFlag {
  const about = exporterKeys.find((each) => each.name === key)?.about ?? ''
  return { name, value, support: 'applied', about, key }
}

function row(
  support: ExporterFlag['support'],
  name: string,
  value: string | null,
  about: string,
): ExporterFlag {
  return { name, value, support, about }
}

const NO_ZOOKEEPER = 'Offsets in ZooKeeper are not supported. Kafka 4.0 removed ZooKeeper.'
const NO_KERBEROS = 'Kerberos is not supported. Use SCRAM, OAUTHBEARER or a client certificate.'

export const exporterFlags: readonly ExporterFlag[] = [
  row(
    'applied',
    'kafka.server',
    'HOST:PORT',
    'A broker to connect to. Repeat the flag for more brokers.',
  ),
  forKey('web.listen-address', '[HOST]:PORT'),
  forKey('web.telemetry-path', 'PATH'),
  forKey('topic.filter', 'REGEX'),
  forKey('topic.exclude', 'REGEX'),
  forKey('group.filter', 'REGEX'),
  forKey('group.exclude', 'REGEX'),
  forKey('offset.show-all', null),
  forKey('kafka.labels', 'LABELS', 'labels'),
  row('applied', 'tls.enabled', null, 'Connect to the brokers with TLS.'),
  row(
    'applied',
    'tls.ca-file',
    'FILE',
    "A PEM file with the CAs that sign the brokers' certificates.",
  ),
  forKey('tls.cert-file', 'FILE'),
  forKey('tls.key-file', 'FILE'),
  forKey('tls.server-name', 'NAME'),
  forKey('tls.insecure-skip-tls-verify', null),
  row('applied', 'sasl.enabled', null, 'Log in to the brokers with SASL.'),
  row(
    'applied',
    'sasl.mechanism',
    'NAME',
    'plain (the default), scram-sha256, scram-sha512, oauthbearer or awsiam.',
  ),
  row(
    'applied',
    'sasl.aws-region',
    'REGION',
    "For awsiam. The default is in the broker's name, or $AWS_REGION.",
  ),
  row('applied', 'sasl.username', 'NAME', 'The user name, or the OAuth client ID.'),
  row(
    'applied',
    'sasl.password',
    'PASSWORD',
    'The password, or the OAuth client secret. The default is $SASL_USER_PASSWORD.',
  ),
  row(
    'applied',
    'sasl.oauthbearer-token-url',
    'URL',
    "The OAuth provider's token URL. The default is $SASL_OAUTHBEARER_TOKEN_URL.",
  ),
  forKey('server.tls.enabled', null),
  forKey('server.tls.cert-file', 'FILE'),
  forKey('server.tls.key-file', 'FILE'),
  forKey('server.tls.mutual-auth-enabled', null),
  forKey('server.tls.ca-file', 'FILE'),
  forKey('log.level', 'LEVEL'),
  row('applied', 'verbosity', 'N', 'Above 0, the same as --log.level=debug.'),

  row('ignored', 'kafka.version', 'VERSION', 'API versions are negotiated with each broker.'),
  row(
    'ignored',
    'kafka.allow-auto-topic-creation',
    null,
    'The exporter requests only topics that exist.',
  ),
  row('ignored', 'refresh.metadata', 'DURATION', 'Every scrape reads fresh metadata.'),
  row('ignored', 'concurrent.enable', null, 'Concurrent scrapes always share their requests.'),
  row('ignored', 'topic.workers', 'N', 'Requests are batched by broker.'),
  row(
    'ignored',
    'sasl.handshake',
    null,
    'The SASL handshake is always used, and cannot be turned off.',
  ),
  row('ignored', 'log.enable-sarama', null, 'The exporter does not use the Sarama client.'),
  row('ignored', 'log.format', 'FORMAT', "Logs have Samsa's format."),

  row('unsupported', 'use.consumelag.zookeeper', null, NO_ZOOKEEPER),
  row('unsupported', 'zookeeper.server', 'HOST:PORT', NO_ZOOKEEPER),
  row('unsupported', 'sasl.service-name', 'NAME', NO_KERBEROS),
  row('unsupported', 'sasl.kerberos-config-path', 'FILE', NO_KERBEROS),
  row('unsupported', 'sasl.realm', 'REALM', NO_KERBEROS),
  row('unsupported', 'sasl.kerberos-auth-type', 'TYPE', NO_KERBEROS),
  row('unsupported', 'sasl.keytab-path', 'FILE', NO_KERBEROS),
  row('unsupported', 'sasl.disable-PA-FX-FAST', null, NO_KERBEROS),
]

/** The Kafka client properties that the connection flags are translated to. */
const connectionKeys: Readonly<Record<string, string>> = {
  'kafka.server': 'kafka.bootstrap.servers',
  'tls.enabled': 'kafka.security.protocol',
  'tls.ca-file': 'kafka.ssl.truststore.location',
  'sasl.enabled': 'kafka.security.protocol',
  'sasl.mechanism': 'kafka.sasl.mechanism',
  'sasl.username': 'kafka.sasl.jaas.config',
  'sasl.password': 'kafka.sasl.jaas.config',
  'sasl.oauthbearer-token-url': 'kafka.sasl.oauthbearer.token.endpoint.url',
}

/** Returns the config key that does the same as the flag, if there is one. */
export function keyOfFlag({ key, name }: ExporterFlag): string | undefined {
  return key ?? connectionKeys[name]
}
