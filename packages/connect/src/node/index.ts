export { createThreadHost } from './thread-host.ts'
