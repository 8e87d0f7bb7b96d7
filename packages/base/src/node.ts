export type { SystemCalls } from './doors/node-file-sending.ts'
export { NodeClock } from './doors/node-clock.ts'
export { NodeCompute, type NodeComputeOptions } from './doors/node-compute.ts'
export { errorOfReply, isComputeWorker, serveComputeTasks } from './doors/node-compute-worker.ts'
export { NodeDisk } from './doors/node-disk.ts'
export { createNodeDoors, type NodeDoors, type NodeDoorsOptions } from './doors/node-doors.ts'
export {
  fetchHttps,
  type HttpResponse,
  readText,
  sendHttp,
  sendHttp as fetchHttp,
} from './doors/node-https.ts'
export { HttpTransport, timedOut } from './doors/node-http-transport.ts'
export { type Environment, findProxy, type HttpProxy, parseProxy } from './doors/node-proxy-rule.ts'
export { NodeNet, type NodeNetOptions } from './doors/node-net.ts'
export { runNetThread } from './doors/node-net-threads.ts'
export { NodeRandom } from './doors/node-random.ts'
export { clearInterval, setInterval } from './doors/node-timers.ts'
export { NodeStallMonitor, type Stalls } from './doors/node-stall-monitor.ts'
export { readSmallFile, readSmallFileSync } from './doors/node-small-file.ts'
export { runWriterThread } from './doors/node-writer-worker.ts'
