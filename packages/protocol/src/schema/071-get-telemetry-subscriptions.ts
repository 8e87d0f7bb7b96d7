import { defineApi, array, bool, int16, int32, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Returns which client metrics the cluster wants a client to push (KIP-714). */
export const getTelemetrySubscriptions: ApiSchema = defineApi({
  key: 71,
  name: 'GetTelemetrySubscriptions',
  versions: '0',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    clientInstanceId: uuid({
      about: 'Client instance id; zero in the first request, so that the broker assigns one.',
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
    clientInstanceId: uuid({ about: 'Client instance id to use from now on.' }),
    subscriptionId: int32({ about: 'Version of the subscription, to be sent with every push.' }),
    acceptedCompressionTypes: array('int8', {
      about: 'Compression codecs that the broker accepts, in order of preference.',
    }),
    pushIntervalMs: int32({ about: 'Interval at which the client should push metrics.' }),
    telemetryMaxBytes: int32({ about: 'Size limit of one push, in bytes.' }),
    deltaTemporality: bool({
      about: 'Whether counters are pushed as deltas instead of cumulative values.',
    }),
    requestedMetrics: array('string', {
      about:
        'Requested metric name prefixes; an empty string means all metrics, an empty list none.',
    }),
  },
})
