export { checkMirror, failOverGroup, readMirrorStatus } from './mirror-status.ts'
export type * from './types.ts'
