export { createConsole } from './console.ts'
export { consoleKeys } from './keys.table.ts'
