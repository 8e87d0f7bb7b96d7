/**
 * A node's loggers besides `root`, one per component. Kafka names loggers after Java classes; these are the closest
 * package names.
 */
export const loggerNames: readonly string[] = [
  'kafka',
  'kafka.authorizer.logger',
  'kafka.controller',
  'kafka.coordinator.group',
  'kafka.coordinator.transaction',
  'kafka.log',
  'kafka.network',
  'kafka.request.logger',
  'kafka.server',
]
