/**
 * A Kafka tool command and a substring of its expected output. A command that ends in `as NAME` logs in as that
 * SCRAM user; others run as the super user. The placeholder `HMAC` and the user name `token` refer to the newest
 * delegation token.
 */
export type SecurityStep = readonly [command: string, prints: string]

const ALTER = 'kafka-configs --alter'
const DESCRIBE = 'kafka-configs --describe'
const DONE = 'Completed updating'

const credentials: readonly SecurityStep[] = [
  [`${ALTER} --user alice --add-config SCRAM-SHA-256=[password=alice-secret]`, DONE],
  [
    `${ALTER} --user alice --add-config SCRAM-SHA-512=[iterations=8192,password=alice-secret]`,
    DONE,
  ],
  [`${ALTER} --user bob --add-config SCRAM-SHA-256=[password=bob-secret]`, DONE],
  [`${ALTER} --user eve --add-config SCRAM-SHA-256=[password=eve-secret]`, DONE],
  [`${DESCRIBE} --user alice`, 'SCRAM-SHA-512=iterations=8192'],
  [`${DESCRIBE} --user absent`, ''],
  [
    `${ALTER} --user x --add-config SCRAM-SHA-256=[iterations=20000,password=x]`,
    'Too many iterations',
  ],
  [
    `${ALTER} --user x --add-config SCRAM-SHA-256=[password=x],SCRAM-SHA-512=[password=x]`,
    'altered twice',
  ],
  [`${ALTER} --user bob --delete-config SCRAM-SHA-512`, 'does not exist'],
  [
    `${ALTER} --user bob --add-config SCRAM-SHA-256=[password=x] as eve`,
    'ClusterAuthorizationException',
  ],
  [`${ALTER} --user eve --delete-config SCRAM-SHA-256`, DONE],
  ['kafka-topics --list as eve', 'invalid credentials'],
]

const quotas: readonly SecurityStep[] = [
  [`${ALTER} --user alice --add-config producer_byte_rate=1000000,request_percentage=250.5`, DONE],
  [`${ALTER} --user CN=a,O=b --add-config controller_mutation_rate=5`, DONE],
  [`${ALTER} --user-defaults --add-config consumer_byte_rate=2000000`, DONE],
  [`${ALTER} --client app --add-config consumer_byte_rate=3000`, DONE],
  [`${ALTER} --client-defaults --add-config producer_byte_rate=4000000`, DONE],
  [`${ALTER} --user bob --client app --add-config producer_byte_rate=5000`, DONE],
  [`${ALTER} --user-defaults --client-defaults --add-config producer_byte_rate=6000000`, DONE],
  [`${ALTER} --ip 127.0.0.9 --add-config connection_creation_rate=7`, DONE],
  [`${ALTER} --ip-defaults --add-config connection_creation_rate=8000`, DONE],
  [`${DESCRIBE} --entity-type users`, 'request_percentage=250.5'],
  [`${DESCRIBE} --user-defaults`, '=2000000.0'],
  [`${DESCRIBE} --entity-type clients`, '=3000.0'],
  [`${DESCRIBE} --entity-type users --entity-type clients`, '=5000.0'],
  [`${DESCRIBE} --entity-type ips`, '=7.0'],
  [`${DESCRIBE} --ip-defaults`, '=8000.0'],
  [`${ALTER} --client app --add-config producer_byte_rate=-1`, 'InvalidRequestException'],
  [`${ALTER} --client app --add-config producer_byte_rate=1.5`, 'InvalidRequestException'],
  [`${ALTER} --ip 127.0.0.9 --add-config connection_creation_rate=3e9`, 'InvalidRequestException'],
  [`${ALTER} --client app --delete-config request_percentage`, 'request_percentage'],
  [`${DESCRIBE} --client app as bob`, 'ClusterAuthorizationException'],
  [`${ALTER} --client app --delete-config consumer_byte_rate`, DONE],
  [`${DESCRIBE} --client app`, ''],
]

const ADD = 'kafka-acls --add'

const acls: readonly SecurityStep[] = [
  [
    `${ADD} --allow-principal User:alice --producer --topic shop- --resource-pattern-type prefixed`,
    'WRITE',
  ],
  [
    `${ADD} --allow-principal User:bob --allow-host 127.0.0.1 --consumer --topic shop-a --group g`,
    'READ',
  ],
  [`${ADD} --deny-principal User:alice --topic shop-b`, 'DENY'],
  [`${ADD} --deny-principal User:alice --topic shop-b`, 'already exists'],
  [
    `${ADD} --allow-principal User:bob --operation Describe --cluster --transactional-id t`,
    'CLUSTER',
  ],
  ['kafka-acls --list', 'User:alice'],
  ['kafka-acls --list --principal User:bob as bob', 'host=127.0.0.1'],
  ['kafka-acls --list --topic shop-b --resource-pattern-type match', 'PREFIXED'],
  ['kafka-acls --list as alice', 'ClusterAuthorizationException'],
  [`${ADD} --allow-principal User:bob --topic * as bob`, 'ClusterAuthorizationException'],
  ['kafka-topics --create --topic shop-a as alice', 'Created topic'],
  ['kafka-topics --create --topic shop-b as alice', 'Authorization failed'],
  ['kafka-acls --remove --force --deny-principal User:alice --topic shop-b', ''],
  ['kafka-acls --remove --force --topic absent', ''],
  ['kafka-topics --create --topic shop-b as alice', 'Created topic'],
  ['kafka-topics --list as bob', 'shop-a'],
]

const CREATE = 'kafka-delegation-tokens --create --max-life-time-period'
const RENEW = 'kafka-delegation-tokens --renew --renew-time-period'
const EXPIRE = 'kafka-delegation-tokens --expire --expiry-time-period'
const OF_ALICE = 'kafka-delegation-tokens --describe --owner-principal User:alice'

const tokens: readonly SecurityStep[] = [
  [`${CREATE} -1 as alice`, '+0h +24h +168h'],
  [`${OF_ALICE} as alice`, 'tokens : 1'],
  [`${OF_ALICE} as bob`, 'tokens : 0'],
  ['kafka-topics --list as token', 'shop-b'],
  [`${CREATE} -1 as token`, 'UnsupportedByAuthenticationException'],
  [`${RENEW} -1 --hmac HMAC as bob`, 'DelegationTokenOwnerMismatchException'],
  [`${EXPIRE} -1 --hmac HMAC as bob`, 'DelegationTokenOwnerMismatchException'],
  [`${RENEW} 7200000 --hmac HMAC as alice`, '+2h'],
  [`${RENEW} 360000000 --hmac HMAC as alice`, 'Completed renew'],
  [`${EXPIRE} 3600000 --hmac HMAC as alice`, '+1h'],
  [`${EXPIRE} -1 --hmac HMAC as alice`, '+0h'],
  [`${RENEW} -1 --hmac HMAC as alice`, 'DelegationTokenNotFoundException'],
  ['kafka-topics --list as token', 'Authentication failed'],
  [`${CREATE} -1 --renewer-principal Group:g as alice`, 'InvalidPrincipalTypeException'],
  [`${CREATE} 36000000 --renewer-principal User:bob as alice`, '[User:bob] +0h +10h +10h'],
  [`${RENEW} -1 --hmac HMAC as bob`, '+10h'],
  [`${CREATE} -1 --owner-principal User:alice as bob`, 'DelegationTokenAuthorizationException'],
  [
    `${ADD} --allow-principal User:bob --operation CreateTokens --user-principal User:alice`,
    'CREATE_TOKENS',
  ],
  [`${CREATE} -1 --owner-principal User:alice as bob`, 'User:alice User:bob'],
  ['kafka-topics --list as token', 'shop-b'],
  [`${OF_ALICE} as bob`, 'tokens : 2'],
  ['kafka-delegation-tokens --describe as alice', 'Total number'],
]

/** The security tool commands, in the order in which they must run. */
export const securitySteps: readonly SecurityStep[] = [
  ...credentials,
  ...quotas,
  ...acls,
  ...tokens,
]
