export { LocalServices } from './local-services.ts'
export { isLocalServiceName, type LocalServiceName, localServiceNames } from '../services.table.ts'
