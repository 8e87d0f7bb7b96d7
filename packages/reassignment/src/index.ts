export * from './model/index.ts'
export * from './planner/index.ts'
