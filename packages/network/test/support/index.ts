export { memoryOf } from './frame-memory.ts'
export { createPoisoningProgram } from './poisoning-program.ts'
