import type { Logger } from '@samsa/base'
import { type ServiceSettings, SettingsError } from '@samsa/service'

const KEY = 'labels'
const LABEL_NAME = /^(?!__)[a-zA-Z_]\w*$/
const usedNames: readonly string[] = ['address', 'consumergroup', 'id', 'partition', 'topic']

/** Reads the labels that are added to every Kafka metric. Throws `SettingsError`. */
export function readLabels(settings: ServiceSettings, logger: Logger): ReadonlyMap<string, string> {
  const labels = new Map<string, string>()
  for (const entry of settings.text(KEY)?.split(',') ?? []) {
    const [, name, value = ''] = /^\s*([^=]*)=(.*)$/s.exec(entry) ?? []
    if (name === undefined) {
      // Only warn about a label that is not `name=value`. kafka_exporter's help describes --kafka.labels as a cluster
      // name and it ignores such a value, so a working kafka_exporter command line may contain one.
      if (entry !== '') logger.log('warn', 'ignored a label that is not name=value', { entry })
    } else if (!LABEL_NAME.test(name)) {
      throw new SettingsError(
        KEY,
        `"${name}" is not a Prometheus label name. Use letters, digits and underscores`,
      )
    } else if (usedNames.includes(name)) {
      throw new SettingsError(
        KEY,
        `the metrics already have the label ${name}. Choose another name`,
      )
    } else labels.set(name, value)
  }
  return labels
}
