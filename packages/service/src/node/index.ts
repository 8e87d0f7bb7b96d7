export { findOwnAddress } from './own-address.ts'
export { startService } from './start-service.ts'
