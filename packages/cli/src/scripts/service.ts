/** The entry point of the script of each service that can run in a worker thread. */
export { runServiceThread } from '../services/run-service-thread.ts'
export { runCommandLine } from './commands.ts'
