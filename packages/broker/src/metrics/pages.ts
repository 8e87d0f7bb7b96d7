import { type HttpResponse, type HttpRequest, metricsResponse, textResponse } from '@samsa/monitor'
import {
  type ClusterHealthFacts,
  type NodeHealth,
  type HealthFacts,
  livenessOf,
  readinessOf,
} from './health.ts'
import type { MetricsPage } from './metrics-page.ts'
import type { WatchedNode } from './watched-node.ts'

/** Routes a request on the node's HTTP port. */
export function routeHttpRequest(
  { path }: HttpRequest,
  node: WatchedNode,
  metrics: MetricsPage,
): HttpResponse | Promise<HttpResponse> {
  switch (path) {
    case '/metrics':
      return metrics.render()
    case '/client-metrics':
      return metricsResponse(node.serving?.telemetry.store.render() ?? [])
    case '/livez':
      return healthResponse(livenessOf(healthFacts(node)))
    case '/readyz':
      return healthResponse(readinessOf(healthFacts(node)))
    default:
      return textResponse(
        404,
        'Not found. The available paths are /metrics, /client-metrics, /livez and /readyz.',
      )
  }
}

function healthResponse({ isHealthy, page }: NodeHealth): HttpResponse {
  return {
    status: isHealthy ? 200 : 503,
    contentType: 'application/json',
    body: `${JSON.stringify(page)}\n`,
  }
}

function healthFacts(node: WatchedNode): HealthFacts {
  const { config, failure, logs, metadata, metrics, stage } = node
  const found = metrics.gauge('samsa_logs_found').value
  const { brokers } = metadata?.reader.image().cluster ?? {}
  return {
    stage,
    failure,
    logs: {
      found,
      loaded: found - metrics.gauge('samsa_logs_to_load').value,
      checkedBytes: metrics.counter('samsa_log_recovered_bytes').value,
    },
    isFenced: brokers?.get(config.nodeId)?.isFenced === true,
    offlineDirectories: (logs?.directories ?? [])
      .filter(({ isOffline }) => isOffline)
      .map(({ path }) => path),
    cluster: clusterFacts(node),
  }
}

function clusterFacts({ metadata, totals }: WatchedNode): ClusterHealthFacts | undefined {
  if (metadata === undefined) return undefined
  const { leaderEpoch: epoch, liveLeaderId: leader = null } = metadata
  return {
    quorum: { state: metadata.raft.electionStatus().role, leader, epoch },
    offlinePartitions: totals.offlinePartitions,
    underReplicatedPartitions: totals.underReplicatedPartitions,
  }
}
