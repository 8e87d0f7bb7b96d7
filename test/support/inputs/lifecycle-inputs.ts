import type { JsonObject } from '@samsa/protocol/schema'
import type { Input } from './input.ts'
import type { TargetBroker } from './target-broker.ts'

const BROKER_ID = 70

/** Sends a BrokerRegistration request that is valid except for the overrides in `fields`. */
async function register(to: TargetBroker, fields: JsonObject): Promise<string> {
  const cluster = await to.send('DescribeCluster', 0, {})
  const clusterId = cluster === 'closed' ? '' : (cluster['clusterId'] as string)
  const features = [
    { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 33 },
    ...['group', 'transaction', 'share', 'streams', 'kraft'].map((name) => ({
      name: `${name}.version`,
      minSupportedVersion: 0,
      maxSupportedVersion: 2,
    })),
  ]
  return to.outcome('BrokerRegistration', 4, {
    brokerId: BROKER_ID,
    clusterId,
    incarnationId: 'Rg8sBR3YQbyVEHcg1o3s7Q',
    listeners: [{ name: 'PLAINTEXT', host: 'h', port: 9092, securityProtocol: 0 }],
    features,
    rack: null,
    logDirs: ['LXhJPt2FVoAU9poXTy9PZw'],
    ...fields,
  })
}

const registration = (name: string, sent: string, expected: string, fields: JsonObject): Input => ({
  name,
  sent,
  expected,
  send: (to) => register(to, fields),
})

/** Test cases with invalid requests about the registration of nodes. */
export const lifecycleInputs: readonly Input[] = [
  registration(
    'BrokerRegistration rejects a broker of another cluster',
    'BrokerRegistration, another clusterId',
    'INCONSISTENT_CLUSTER_ID',
    { clusterId: 'kqOKPINjT-yTfHZBQ4Vb9w' },
  ),
  registration(
    'BrokerRegistration rejects a broker without log directories',
    'BrokerRegistration, no logDirs',
    'INVALID_REGISTRATION',
    { logDirs: [] },
  ),
  registration(
    'BrokerRegistration rejects a reserved directory ID',
    'BrokerRegistration, logDirs with 16 zero bytes',
    'INVALID_REGISTRATION',
    { logDirs: ['AAAAAAAAAAAAAAAAAAAAAA'] },
  ),
  registration(
    'BrokerRegistration rejects a broker that lists no supported features',
    'BrokerRegistration, no features',
    'INVALID_REGISTRATION',
    { features: [] },
  ),
  registration(
    "BrokerRegistration rejects a broker that does not support the cluster's metadata.version",
    'BrokerRegistration, metadata.version up to 29',
    'UNSUPPORTED_VERSION',
    {
      features: [{ name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 29 }],
    },
  ),
  {
    name: 'BrokerHeartbeat rejects a stale broker epoch',
    sent: 'BrokerHeartbeat, brokerEpoch 0',
    expected: 'STALE_BROKER_EPOCH',
    send: (to) => to.outcome('BrokerHeartbeat', 2, { brokerId: 1, brokerEpoch: 0 }),
  },
  {
    name: 'AllocateProducerIds rejects an unregistered broker',
    sent: 'AllocateProducerIds, brokerId 70',
    expected: 'STALE_BROKER_EPOCH',
    send: (to) => to.outcome('AllocateProducerIds', 0, { brokerId: BROKER_ID }),
  },
  ...(
    [
      ['the active controller', 1, 'INVALID_REQUEST'],
      ['an unknown controller', 70, 'CONTROLLER_ID_NOT_REGISTERED'],
      ['a negative ID', -1, 'CONTROLLER_ID_NOT_REGISTERED'],
    ] as const
  ).map(([what, controllerId, expected]): Input => ({
    name: `UnregisterController rejects ${what}`,
    sent: `UnregisterController, controllerId ${controllerId}`,
    expected,
    send: (to) => to.outcome('UnregisterController', 0, { controllerId }),
  })),
]
