import { serveComputeTasks } from '@samsa/base/node'
import { createCheckTask, createCleanerTasks, createScanTask } from '@samsa/log'
import { createValidationTask } from '@samsa/protocol'
import { createBatchTools, loadNodeAccelerators } from './accelerators.ts'

/** Entry point of a node's worker threads. Each thread has its own checksum and codec instances. */
const tools = createBatchTools(loadNodeAccelerators())
const { collectKeys, filterBatches } = createCleanerTasks(tools)
serveComputeTasks([
  createValidationTask(tools),
  createCheckTask(tools),
  createScanTask(tools),
  collectKeys,
  filterBatches,
])
