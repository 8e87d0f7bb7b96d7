/** The worker thread that parses and compares schemas. Only this script contains the formats. */
import { parentPort } from 'node:worker_threads'
import { createTaskFunction } from '../checks/run-task.ts'
import type { SchemaTask } from '../checks/schema-task.ts'
import { parseSchema } from '../formats/index.ts'

const runTask = createTaskFunction(parseSchema)
parentPort!.on('message', (task: SchemaTask) => parentPort!.postMessage(runTask(task)))
parentPort!.postMessage('ready')
