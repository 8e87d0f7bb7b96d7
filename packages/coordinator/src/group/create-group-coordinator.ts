import { GroupRouter } from './group-router.ts'
import type { GroupCoordinatorOptions, RunningGroupCoordinator } from './group-coordinator.ts'

/**
 * Creates the node's group coordinator. The caller must subscribe it to metadata and to leadership changes of
 * `__consumer_offsets` (`ReplicaManager.subscribe`), and close it before the timer wheel.
 */
export function createGroupCoordinator(options: GroupCoordinatorOptions): RunningGroupCoordinator {
  return new GroupRouter(options)
}
