import type { OperatorContext } from './context.ts'

/** Counts and times a pass, under Strimzi's names. It has failed where it rejects. */
export async function measured<Result>(
  { clock, metrics }: OperatorContext,
  kind: string,
  namespace: string,
  pass: () => Promise<Result>,
): Promise<Result> {
  const labels = { kind, namespace }
  // Both exist from the first pass on, so that the first failure shows as a rise.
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

/** `count` is asked at each scrape. */
export function countResources(
  { metrics }: OperatorContext,
  kind: string,
  count: () => number,
): void {
  metrics.gaugeOf('strimzi_resources', count, { kind })
}
