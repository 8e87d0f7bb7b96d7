import { respondWith } from '@samsa/base'
import {
  pushTelemetryApi,
  type PushTelemetryRequest,
  type PushTelemetryResponse,
  pushTelemetryResponse,
} from '@samsa/protocol'
import type { NodeHandler } from './services.ts'

/** PushTelemetry, v0 (KIP-714). Receives a client's metrics. As in Apache Kafka, it needs no ACL. */
export const pushTelemetryHandler: NodeHandler<PushTelemetryRequest, PushTelemetryResponse> = {
  api: pushTelemetryApi,
  versions: [0, 0],
  admit: (request, context) =>
    respondWith(
      pushTelemetryResponse({ errorCode: context.services.telemetry.push(request, context) }),
    ),
}
