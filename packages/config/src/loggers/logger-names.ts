/**
 * The loggers of a node besides `root`, by its parts. Kafka names them by Java classes; the packages that
 * those lie in are the nearest that there is here.
 */
export const loggerNames: readonly string[] = [
  'kafka',
  'kafka.authorizer.logger',
  'kafka.controller',
  'kafka.coordinator.group',
  'kafka.log',
  'kafka.network',
  'kafka.request.logger',
  'kafka.server',
]
