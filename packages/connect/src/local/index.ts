export type * from '../host/plugin-host.ts'
export { createLocalHost } from './local-host.ts'
