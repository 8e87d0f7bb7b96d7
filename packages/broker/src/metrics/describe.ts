import type { MetricsSection } from './section.ts'
import { metricsSections } from './sections/index.ts'

/** A group of metric families that share the same labels. */
export interface MetricsDescription extends Pick<MetricsSection, 'families' | 'labels'> {
  readonly title: string
}

/** Lists every metric that `/metrics` can expose, for docs/metrics.md. */
export function describedMetrics(): readonly MetricsDescription[] {
  return Object.entries(metricsSections).flatMap(([title, sections]) =>
    sections.map(({ families, labels }) => ({ title, families, labels })),
  )
}
