import type { OperatorContext } from './context.ts'

/**
 * Counts and times a reconciliation, using Strimzi's metric names. A reconciliation that throws counts as a
 * failure.
 */
export async function measured<Result>(
  { clock, metrics }: OperatorContext,
  kind: string,
  namespace: string,
  pass: () => Promise<Result>,
): Promise<Result> {
  const labels = { kind, namespace }
  // Register both counters on the first reconciliation, so that the first failure shows as an increase.
  const successful = metrics.counter('strimzi_reconciliations_successful_total', labels)
  const failed = metrics.counter('strimzi_reconciliations_failed_total', labels)
  metrics.counter('strimzi_reconciliations_total', labels).add(1)
  const startMs = clock.monotonicMs()
  try {
    const result = await pass()
    successful.add(1)
    return result
  } catch (error) {
    failed.add(1)
    throw error
  } finally {
    const seconds = (clock.monotonicMs() - startMs) / 1000
    metrics.histogram('strimzi_reconciliations_duration_seconds', labels).record(seconds)
  }
}

/** Registers the `strimzi_resources` gauge, whose value is read from the callback on each scrape. */
export function countResources(
  { metrics }: OperatorContext,
  kind: string,
  count: () => number,
): void {
  metrics.gaugeOf('strimzi_resources', count, { kind })
}
