export { LoadMonitor, type LoadMonitorOptions, type LoadMonitorState } from './load-monitor.ts'
export { type BrokerCapacity, type ModelOptions, readModel } from './read-model.ts'
