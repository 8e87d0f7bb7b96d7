const NO_REVIEW = 'two-step verification is not supported'
const NO_TRAINING =
  'the balancer estimates the load within seconds of its start, without stored samples or training'
const NO_HISTORY = 'only the current load is known'
const NO_ADJUSTER = 'there is no concurrency adjuster. Use replication_throttle'

/** The Cruise Control endpoints that Samsa does not support, each with its HTTP method and the reason. */
export const unsupportedEndpoints: Readonly<Record<string, readonly ['GET' | 'POST', string]>> = {
  bootstrap: ['GET', NO_TRAINING],
  train: ['GET', NO_TRAINING],
  review_board: ['GET', NO_REVIEW],
  review: ['POST', NO_REVIEW],
  rightsize: ['POST', 'the balancer adds neither brokers nor partitions'],
}

/** Unsupported Cruise Control parameters, each with the one harmless value that is accepted, and the reason. */
export const unsupportedParameters: Readonly<Record<string, readonly [string, string]>> = {
  doas: ['', 'there are no trusted proxies'],
  get_response_schema: ['false', "the schemas are in Cruise Control's OpenAPI files"],
  review_id: ['', NO_REVIEW],
  kafka_assigner: [
    'false',
    'use goals=RackAwareGoal,DiskUsageDistributionGoal with skip_hard_goal_check=true',
  ],
  start: ['-1', NO_HISTORY],
  end: ['', NO_HISTORY],
  time: ['now', NO_HISTORY],
  max_load: ['false', 'only the average load is known'],
  stop_external_agent: ['false', 'the balancer leaves the reassignments of other clients alone'],
  enable_concurrency_adjuster_for: ['', NO_ADJUSTER],
  min_isr_based_concurrency_adjustment: ['false', NO_ADJUSTER],
}
