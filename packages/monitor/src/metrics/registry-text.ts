import { labelText, type Metrics, numberText } from '@samsa/base'

/**
 * Renders every counter, gauge and histogram of a registry in Prometheus format, one chunk for each family. `help`
 * has descriptions by metric name.
 *
 * A histogram becomes a summary (`NAME_count`, `NAME_sum`) and the gauge `NAME_max`, as in Micrometer, whose names
 * Strimzi's dashboards query. The gauge is the largest value in the last two scrape intervals.
 *
 * A gauge that is set to NaN is omitted, because a registry cannot remove the gauge of a deleted object.
 */
export function renderRegistry(
  metrics: Metrics,
  help: Readonly<Record<string, string>> = {},
): readonly string[] {
  const families = new Map<string, string>()
  const add = (name: string, type: string, samples: string): void => {
    const helpLine = help[name] === undefined ? '' : `# HELP ${name} ${help[name]}\n`
    families.set(name, (families.get(name) ?? `${helpLine}# TYPE ${name} ${type}\n`) + samples)
  }
  metrics.visit((name, labels, instrument) => {
    const labeled = labelText(Object.keys(labels), Object.values(labels))
    const sample = (suffix: string, value: number): string =>
      `${name}${suffix}${labeled} ${numberText(value)}\n`
    if ('record' in instrument) {
      add(name, 'summary', sample('_count', instrument.count) + sample('_sum', instrument.sum))
      add(`${name}_max`, 'gauge', sample('_max', instrument.quantile(1)))
      instrument.rotate()
    } else if (!Number.isNaN(instrument.value)) {
      add(name, 'add' in instrument ? 'counter' : 'gauge', sample('', instrument.value))
    }
  })
  return [...families.values()]
}
