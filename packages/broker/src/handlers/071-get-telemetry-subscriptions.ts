import { respondWith } from '@samsa/base'
import {
  getTelemetrySubscriptionsApi,
  type GetTelemetrySubscriptionsRequest,
  type GetTelemetrySubscriptionsResponse,
} from '@samsa/protocol'
import type { NodeHandler } from './services.ts'

/** GetTelemetrySubscriptions, v0 (KIP-714). Tells a client which metrics to push. As in Apache Kafka, it needs no ACL. */
export const getTelemetrySubscriptionsHandler: NodeHandler<
  GetTelemetrySubscriptionsRequest,
  GetTelemetrySubscriptionsResponse
> = {
  api: getTelemetrySubscriptionsApi,
  versions: [0, 0],
  admit: ({ clientInstanceId }, context) =>
    respondWith(context.services.telemetry.subscribe(clientInstanceId, context)),
}
