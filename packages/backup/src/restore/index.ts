export { checkTargets } from './check-targets.ts'
export { RestoreError } from './errors.ts'
export type * from './plan.ts'
export { type Restore, restoreTopics } from './restore-topics.ts'
