export * from './segments/index.ts'
