export { memoryContext } from './context.ts'
export { MemoryApi } from './memory-api.ts'
