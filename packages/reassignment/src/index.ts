export * from './model/index.ts'
export * from './planner/index.ts'
export * from './executor/index.ts'
export * from './load/index.ts'
