export type { Contract } from './api/contract.ts'
export { operations } from './api/operations.table.ts'
export { createConsole } from './console.ts'
export { consoleKeys } from './keys.table.ts'
