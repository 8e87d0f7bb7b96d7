/** The entry point of `tier.cjs`, which `node.cjs` also loads to start from a backup. */
export { startFromBackup } from '../backup/start-from-backup.ts'
export { runCommandLine } from './commands.ts'
