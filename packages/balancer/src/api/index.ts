export type * from './proposals.ts'
export type * from './state.ts'
export type * from './tasks.ts'
