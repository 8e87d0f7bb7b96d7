export * from './metadata/types.ts'
export * from './segments/index.ts'
export * from './tasks/manager.ts'
export type * from './tasks/types.ts'
