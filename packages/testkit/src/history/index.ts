export { describe, anomalyIndexes } from './describe.ts'
export { anomalies, type Anomaly, type AnomalyName } from './findings.ts'
export {
  checkHistory,
  HistoryChecker,
  type HistoryFigures,
  type HistoryReport,
  type HistoryRules,
} from './history-checker.ts'
export {
  type AcknowledgedOperation,
  type AssignedOperation,
  type GroupOperation,
  lineOf,
  type Operation,
  operationOf,
  type PositionOperation,
  type ReadOperation,
  type SendOperation,
  type SettledOperation,
  type TransactionOperation,
} from './operation.ts'
export type { GapRule } from './partition-history.ts'
