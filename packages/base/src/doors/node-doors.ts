import type { Doors } from './doors.ts'
import { NodeClock } from './node-clock.ts'
import { NodeCompute, type NodeComputeOptions } from './node-compute.ts'
import { NodeDisk } from './node-disk.ts'
import type { SystemCalls } from './node-file-sending.ts'
import { NodeNet, type NodeNetOptions } from './node-net.ts'
import { NodeRandom } from './node-random.ts'
import type { WriterOptions } from './node-writers.ts'

export interface NodeDoorsOptions {
  readonly compute?: NodeComputeOptions
  readonly net?: NodeNetOptions
  readonly writer?: WriterOptions
  /** How many log files of one directory may be flushed at once; default 1. Each occupies a thread of libuv's pool. */
  readonly flushesMax?: number
  /** How many threads of that pool the other calls to one log directory may occupy; by default all. */
  readonly directoryCallsMax?: number
  /** Loads the native system calls that Node does not expose: sendfile and write-back. */
  readonly loadSystemCalls?: () => SystemCalls | undefined
}

export interface NodeDoors extends Doors {
  readonly compute: NodeCompute
}

/**
 * Creates the real I/O interfaces for one node; nodes in the same process do not share them. After the node has
 * closed its listeners, connections, files and timers, call `compute.close()` to stop the worker threads.
 */
export function createNodeDoors(options: NodeDoorsOptions = {}): NodeDoors {
  const net = new NodeNet({ loadSystemCalls: options.loadSystemCalls, ...options.net })
  // One writer thread can write about as much as one network thread can receive.
  const threadsMax = (): number => net.threads()?.runningCount ?? 0
  return {
    clock: new NodeClock(),
    random: new NodeRandom(),
    disk: new NodeDisk(
      options.loadSystemCalls,
      options.writer && { threadsMax, ...options.writer },
      options.flushesMax,
      options.directoryCallsMax,
    ),
    net,
    compute: new NodeCompute(options.compute),
  }
}
