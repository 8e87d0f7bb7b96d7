import type { Invocation, ToolCases } from '../tool-cases.ts'

const alterTopic = '--alter --topic orders'
const atController = (args: string, more: Partial<Invocation> = {}): Invocation => ({
  args: `--bootstrap-controller {controller} ${args}`,
  isBare: true,
  ...more,
})
const onlyKey = (key: string): Partial<Invocation> => ({
  masks: [[new RegExp(`^ {2}(?!${key}=).*\\n`, 'gm'), '']],
})
const needsBrokers = { stderr: 'UnsupportedEndpointTypeException' }
const alterUser = '--alter --user alice'

export const cases: ToolCases = {
  commonArgs: '--bootstrap-server {bootstrap}',
  files: { 'topic.properties': 'segment.ms=600000\ncleanup.policy=delete,compact\n' },
  steps: [
    async ({ admin }) => {
      for (const name of ['orders', 'payments', 'audit'])
        await admin.createTopic({ name, partitions: 1 })
    },
    { args: '--describe --entity-type topics' },
    {
      args: '--alter --entity-type topics --entity-name orders --add-config retention.ms=1000,cleanup.policy=[compact,delete]',
    },
    { args: '--describe --topic orders', until: /retention/ },
    {
      args: `${alterTopic} --add-config-file {folder}/topic.properties --delete-config retention.ms,flush.ms`,
    },
    { args: '--describe --topic orders', until: /segment/ },
    {
      args: '--describe --topic orders --all',
      masks: [[/^ {2}(?!segment\.ms|max\.message).*\n/gm, '']],
    },
    { args: '--describe --topic missing' },
    { args: '--describe --topic missing --all', stderr: 'UnknownTopicOrPartitionException' },
    { args: '--describe --topic a/b', stderr: 'Topic name is invalid' },
    {
      args: '--alter --topic missing --add-config retention.ms=1',
      stderr: 'UnknownTopicOrPartitionException',
    },
    {
      args: `${alterTopic} --add-config retention.ms=soon`,
      stderr: 'InvalidConfigurationException',
    },
    {
      args: `${alterTopic} --add-config cleanup.policy=compact,delete`,
      stderr: 'Invalid entity config',
    },
    {
      args: `${alterTopic} --add-config a/b=1`,
      stderr: 'Invalid character found for config key: a/b',
    },
    { args: `${alterTopic} --add-config-file {folder}/missing`, stderr: 'NoSuchFileException' },

    { args: '--alter --broker 1 --add-config log.retention.ms=7200000' },
    {
      args: '--alter --entity-type brokers --entity-default --add-config message.max.bytes=2000000',
    },
    { args: '--describe --entity-type brokers', until: /retention[^]*message\.max/ },
    { args: '--alter --broker-defaults --delete-config message.max.bytes' },
    { args: '--describe --broker 7' },
    { args: '--describe --broker one', stderr: 'must be a valid integer broker id' },
    { args: '--alter --broker 1 --add-config node.id=2', stderr: 'InvalidRequestException' },
    { args: '--alter --broker-logger 1 --add-config root=ERROR' },
    { args: '--describe --broker-logger 1', masks: [[/^ {2}(?!root=).*\n/gm, '']] },
    {
      args: '--alter --broker-logger 1 --add-config missing=INFO',
      stderr: 'Invalid broker logger(s): missing',
    },
    { args: '--describe --entity-type broker-loggers', stderr: 'An entity name must be specified' },

    { args: '--describe --group readers' },
    { args: '--alter --group readers --add-config consumer.session.timeout.ms=50000' },
    {
      args: '--describe --entity-type groups',
      until: /50000/,
    },
    { args: '--describe --client-metrics all' },
    { args: '--alter --client-metrics all --add-config interval.ms=60000,metrics=[a.,b.]' },
    { args: '--describe --entity-type client-metrics', until: /60000/ },

    {
      args: `${alterUser} --add-config producer_byte_rate=10485760,consumer_byte_rate=1024,request_percentage=12.5`,
    },
    { args: '--alter --user-defaults --add-config controller_mutation_rate=5' },
    { args: '--alter --user bob --client app --add-config producer_byte_rate=1' },
    {
      args: '--alter --entity-type users --entity-default --entity-type clients --entity-name app --add-config producer_byte_rate=2',
    },
    { args: '--alter --user bob --client-defaults --add-config producer_byte_rate=3' },
    { args: '--alter --client app --add-config consumer_byte_rate=4' },
    { args: '--alter --ip 127.0.0.2 --add-config connection_creation_rate=10' },
    { args: '--alter --ip-defaults --add-config connection_creation_rate=1000' },
    { args: `${alterUser} --add-config SCRAM-SHA-256=[iterations=4100,password=a,b=c]` },
    { args: '--alter --user carol --add-config SCRAM-SHA-512=[password=secret]' },
    { args: '--describe --entity-type users', until: /carol/, isUnordered: true },
    { args: '--describe --user alice' },
    { args: '--describe --user missing' },
    { args: '--describe --user-defaults' },
    { args: '--describe --entity-type users --entity-type clients', isUnordered: true },
    {
      args: '--describe --entity-type users --entity-name bob --entity-type clients',
      isUnordered: true,
    },
    { args: '--describe --entity-type clients' },
    { args: '--describe --entity-type ips' },
    { args: `${alterUser} --delete-config producer_byte_rate --delete-config request_percentage` },
    { args: `${alterUser} --delete-config SCRAM-SHA-256` },
    { args: '--describe --user alice', until: /^.*\n$/ },
    { args: `${alterUser} --delete-config SCRAM-SHA-256`, stderr: 'ResourceNotFoundException' },
    {
      args: `${alterUser} --delete-config producer_byte_rate`,
      stderr: 'Invalid config(s): producer_byte_rate',
    },
    {
      args: `${alterUser} --add-config SCRAM-SHA-256=[password=a],SCRAM-SHA-512=[password=a]`,
      stderr: 'DuplicateResourceException',
    },
    {
      args: `${alterUser} --add-config SCRAM-SHA-256=[iterations=1,password=a]`,
      stderr: 'is less than the minimum 4096',
    },
    {
      args: `${alterUser} --add-config SCRAM-SHA-256=[iterations=20000,password=a]`,
      stderr: 'UnacceptableCredentialException',
    },
    {
      args: `${alterUser} --add-config SCRAM-SHA-256=[password=]`,
      stderr: 'Password must not be empty',
    },
    {
      args: `${alterUser} --add-config SCRAM-SHA-256=secret`,
      stderr: 'Invalid credential property',
    },
    {
      args: `${alterUser} --add-config SCRAM-SHA-256=[password=a],producer_byte_rate=1`,
      stderr: 'Cannot alter both',
    },
    {
      args: `${alterUser} --add-config producer_byte_rate=fast`,
      stderr: 'Cannot parse quota configuration value',
    },
    { args: `${alterUser} --add-config producer_byte_rate=-1`, stderr: 'InvalidRequestException' },
    {
      args: `${alterUser} --add-config retention.ms=1`,
      stderr: 'Only quota and SCRAM credential configs can be added',
    },
    {
      args: '--alter --user-defaults --delete-config SCRAM-SHA-256',
      stderr: 'is not allowed with User SCRAM',
    },
    {
      args: '--alter --client app --delete-config SCRAM-SHA-256',
      stderr: 'Only quota configs can be deleted',
    },
    {
      args: '--alter --ip-defaults --add-config producer_byte_rate=1',
      stderr: 'Only connection quota configs',
    },
    { args: '--describe --ip [bad', stderr: 'must be a valid IP or resolvable host' },

    { args: '--topic orders', stderr: 'exactly one action' },
    { args: '--describe', stderr: 'At least one entity type must be specified' },
    { args: '--describe --entity-type topic', stderr: 'Invalid entity type topic' },
    {
      args: '--describe --user a --user-defaults',
      stderr: 'Duplicate entity type(s) specified: users',
    },
    { args: '--describe --topic a --user b', stderr: 'may be specified together' },
    { args: '--describe --topic a --entity-name b', stderr: 'should not be used in conjunction' },
    {
      args: '--describe --entity-type topics --entity-default',
      stderr: '--entity-default must not be specified',
    },
    { args: '--describe --topic a --delete-config b', stderr: "can't be used with" },
    {
      args: '--alter --entity-type topics --delete-config a',
      stderr: 'An entity name must be specified',
    },
    {
      args: '--alter --entity-type users --delete-config a',
      stderr: 'An entity-name or default entity',
    },
    {
      args: '--alter --entity-type users --entity-name a --entity-type clients --delete-config b',
      stderr: 'for every entity type',
    },
    { args: alterTopic, stderr: 'At least one of --add-config' },

    atController('--alter --broker 1 --add-config log.retention.ms=3600000'),
    atController('--describe --broker 1', { until: /3600000/ }),
    atController('--describe --broker 1 --all', onlyKey('node.id')),
    atController('--alter --broker-defaults --add-config message.max.bytes=3000000'),
    atController('--describe --entity-type brokers', { until: /3000000/ }),
    atController('--alter --broker 1 --delete-config log.retention.ms'),
    atController('--describe --broker 7'),
    atController('--alter --broker 7 --add-config log.retention.ms=1'),
    atController('--alter --broker-logger 1 --add-config root=WARN'),
    atController('--describe --broker-logger 1', onlyKey('root')),
    atController('--alter --broker-logger 1 --add-config missing=INFO', {
      stderr: 'Invalid broker logger(s): missing',
    }),
    atController(`${alterTopic} --add-config retention.ms=2000`),
    atController('--describe --topic orders --all', {
      ...onlyKey('retention.ms'),
      until: /=2000 /,
    }),
    atController('--alter --group readers --add-config consumer.session.timeout.ms=55000'),
    atController('--alter --client-metrics all --add-config interval.ms=70000'),
    atController('--describe --topic orders', needsBrokers),
    atController('--describe --entity-type client-metrics', needsBrokers),
    atController('--describe --entity-type groups'),
    atController('--describe --user alice', needsBrokers),
    atController(`${alterUser} --add-config producer_byte_rate=1`, needsBrokers),
    atController(`${alterUser} --add-config SCRAM-SHA-256=[password=a]`, needsBrokers),
    atController('--describe --broker 1', {
      isBare: false,
      stderr: 'Only one of --bootstrap-server or',
    }),
    { args: '--describe --broker 1', isBare: true, stderr: 'Either --bootstrap-server or' },
  ],
}
