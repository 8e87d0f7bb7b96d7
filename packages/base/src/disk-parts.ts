/** Code shared by the real and simulated `Disk`, so that both order closes and syncs in the same way. */
export { type OpenFile, OpenFiles } from './doors/open-files.ts'
export {
  type DirectorySyncs,
  type FileSyncs,
  newDirectorySyncs,
  newFileSyncs,
  SyncScheduler,
} from './doors/sync-scheduler.ts'
