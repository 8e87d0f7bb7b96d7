import {
  clockCases,
  computeCases,
  conforms,
  diskFileCases,
  diskNameCases,
  netDataCases,
  netLifeCases,
  randomCases,
} from '../src/conformance/index.ts'
import { realWorld, worldInMemory } from './support/worlds.ts'

const workerUrl = new URL('./support/compute-worker.ts', import.meta.url)
/** A paused stream still reads from the OS, so the kernel sees no unread data and sends no reset. */
const livesOfStreams = netLifeCases.filter(({ promise }) => !promise.includes('with unread data'))
const streams = { net: { readsIntoOwnBuffer: false } }

conforms('the real clock', clockCases, () => realWorld())
conforms('the real random numbers', randomCases, () => realWorld())
conforms('files of the real disk', diskFileCases, () => realWorld())
conforms('names of the real disk', diskNameCases, () => realWorld())
conforms('files in memory', diskFileCases, worldInMemory)
conforms('names in memory', diskNameCases, worldInMemory)
conforms('bytes of the real network', netDataCases, () => realWorld())
conforms('connections of the real network', netLifeCases, () => realWorld())
conforms('bytes read through streams', netDataCases, () => realWorld(streams))
conforms('connections read through streams', livesOfStreams, () => realWorld(streams))
conforms('tasks run inline', computeCases, () => realWorld())
conforms('tasks in a worker', computeCases, () => realWorld({ compute: { workerUrl } }))
conforms('tasks in two workers', computeCases, () =>
  realWorld({ compute: { workerUrl, workers: 2 } }),
)
