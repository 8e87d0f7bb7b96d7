/**
 * A worker thread that probes the broker in `workerData` for stalls. It posts a message once it is connected, and
 * responds to any message with its longest wait. On the benchmark's main thread, the waits would include the time that
 * the benchmark's own clients take.
 */
import { once } from 'node:events'
import { parentPort, workerData } from 'node:worker_threads'
import { addressOf } from '../saturate/options.ts'
import { StallProbe } from '../saturate/stall-probe.ts'

const probe = await StallProbe.open(addressOf(workerData as string))
parentPort!.postMessage('connected')
const { longestWaitMs } = await probe.during(once(parentPort!, 'message'))
parentPort!.postMessage(longestWaitMs)
