/** The worker thread of a service when Samsa runs from its sources. A bundle uses bin/service-worker.mjs instead. */
import { runServiceThread } from '../scripts/service.ts'

runServiceThread()
