import { labelText, type Metrics, numberText } from '@samsa/base'

/**
 * Renders all metrics in Prometheus text format. A histogram becomes its count, its sum, and the gauge `NAME_max`
 * that Strimzi's dashboards use: the largest value in the last two scrape intervals.
 */
export function metricsText(metrics: Metrics): string {
  const families = new Map<string, string>()
  const add = (name: string, type: string, samples: string): void => {
    families.set(name, (families.get(name) ?? `# TYPE ${name} ${type}\n`) + samples)
  }
  metrics.visit((name, labels, instrument) => {
    const labelled = labelText(Object.keys(labels), Object.values(labels))
    const sample = (suffix: string, value: number): string =>
      `${name}${suffix}${labelled} ${numberText(value)}\n`
    if ('record' in instrument) {
      add(name, 'summary', sample('_count', instrument.count) + sample('_sum', instrument.sum))
      add(`${name}_max`, 'gauge', sample('_max', instrument.quantile(1)))
      instrument.rotate()
    } else {
      add(name, 'add' in instrument ? 'counter' : 'gauge', sample('', instrument.value))
    }
  })
  return [...families.values()].join('')
}
