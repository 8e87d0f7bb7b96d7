export { LoadMonitor, type LoadMonitorState } from './load-monitor.ts'
export { type BrokerCapacity, readModel } from './read-model.ts'
