export type * from './cluster-model.ts'
export * from './proposal.ts'
