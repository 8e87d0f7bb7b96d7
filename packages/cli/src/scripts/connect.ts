/** The entry point of `connect.cjs`. Plug-ins are in `connectors.cjs`, which their threads and `samsa mirror` load. */
import { connectService } from '../services/connect-service.ts'
import { runServiceThread } from '../services/run-service-thread.ts'

export { runCommandLine } from './commands.ts'

export function runThread(): void {
  runServiceThread(connectService())
}
