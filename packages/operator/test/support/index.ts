export { memoryContext } from './context.ts'
export { MemoryApi } from './memory-api.ts'
export { TopicBench } from '../topics/topic-bench.ts'
