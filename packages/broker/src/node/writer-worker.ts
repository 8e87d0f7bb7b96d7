/** Entry point of a node's writer threads and file threads. */
import { runDiskThread } from '@samsa/base/node'

runDiskThread()
