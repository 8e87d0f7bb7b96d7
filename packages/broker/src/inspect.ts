/** Checks of a stopped node's files, for tools that must not load the whole broker. */
export { verifyMetadata } from '@samsa/raft/inspect'
