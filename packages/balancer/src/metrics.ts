import { type MetricFamily, type MetricsSection, unlabeledSection } from '@samsa/monitor'
import { healedTypes } from './config/balancer-config.ts'
import type { BalancerCore } from './core/balancer-core.ts'
import type { Timings } from './core/timings.ts'
import { type BalancerApi, endpoints } from './rest/balancer-api.ts'

export interface BalancerScrape {
  readonly core: BalancerCore
  readonly api: BalancerApi
}

type Family = MetricFamily<BalancerScrape, BalancerScrape>
type Read = (scrape: BalancerScrape) => number

/** Metrics are named as the JMX exporter names Cruise Control's metrics under Strimzi's rules. */
const gauge = (name: string, help: string, read: Read): Family => ({
  name: `kafka_cruisecontrol_${name}`,
  type: 'gauge',
  help,
  read,
})

const timer = (
  name: string,
  what: string,
  timingsOf: (core: BalancerCore) => Timings,
): readonly Family[] => [
  gauge(`${name}_timer_mean`, `Mean milliseconds of ${what}.`, ({ core }) => timingsOf(core).mean),
  ...Object.entries({ max: 1, '99thpercentile': 0.99, '999thpercentile': 0.999 }).map(
    ([suffix, share]) =>
      gauge(
        `${name}_timer_${suffix}`,
        `Quantile ${share} of the milliseconds of ${what}.`,
        ({ core }) => timingsOf(core).quantile(share),
      ),
  ),
]

const hasWindow: Read = ({ core }) => Math.min(core.sampler.state.samples, 1)

const anomalyFamilies = (): readonly Family[] => [
  gauge(
    'anomalydetector_balancedness_score_value',
    'How well the detection goals are met, from 0 to 100.',
    ({ core }) => core.detector.balancedness,
  ),
  ...healedTypes.flatMap((type) => [
    gauge(
      `anomalydetector_${type.toLowerCase()}_rate_count`,
      'Anomalies of this type since the start.',
      ({ core }) => core.detector.tracks[type].count,
    ),
    gauge(
      `anomalydetector_${type.toLowerCase()}_self_healing_enabled_value`,
      '1 if self-healing is on for this type.',
      ({ core }) => Number(core.detector.healed.has(type)),
    ),
  ]),
  gauge(
    'anomalydetector_number_of_self_healing_started_value',
    'Fixes that have started.',
    ({ core }) => core.detector.fixes.started,
  ),
  gauge(
    'anomalydetector_number_of_self_healing_failed_to_start_value',
    'Fixes that could not start.',
    ({ core }) => core.detector.fixes.failed,
  ),
]

export function balancerSection(): MetricsSection<BalancerScrape> {
  return unlabeledSection<BalancerScrape, BalancerScrape>(
    (scrape) => scrape,
    [
      ...anomalyFamilies(),
      gauge(
        'executor_ongoing_execution_non_kafka_assigner_value',
        '1 while this balancer executes a proposal.',
        ({ core }) => Number(core.executor.run?.execution !== undefined),
      ),
      ...timer(
        'goaloptimizer_proposal_computation',
        'computing a proposal',
        (core) => core.planner.timings,
      ),
      ...timer(
        'loadmonitor_cluster_model_creation',
        'reading the cluster',
        (core) => core.sampler.modelTimings,
      ),
      gauge(
        'loadmonitor_monitored_partitions_percentage_value',
        'The share of partitions in the last sample, from 0 to 1.',
        (scrape) => hasWindow(scrape) * scrape.core.sampler.state.monitoredShare,
      ),
      gauge('loadmonitor_total_monitored_windows_value', '1 once the load is known.', hasWindow),
      gauge('loadmonitor_valid_windows_value', '1 once the load is known.', hasWindow),
      gauge(
        'metricfetchermanager_partition_samples_fetcher_failure_rate_count',
        'Samples that failed.',
        ({ core }) => core.sampler.failures,
      ),
      gauge(
        'metricfetchermanager_training_samples_fetcher_failure_rate_count',
        'Always 0, because there is no training.',
        () => 0,
      ),
      ...endpoints
        .filter(({ parameters }) => parameters !== undefined)
        .map(({ name }) =>
          gauge(
            `kafkacruisecontrolservlet_${name}_request_rate_count`,
            `Requests to ${name}.`,
            ({ api }) => api.requestCounts.get(name) ?? 0,
          ),
        ),
    ],
  )
}
