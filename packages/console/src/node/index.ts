import { sendHttp } from '@samsa/base/node'
import type { ServiceDefinition } from '@samsa/service'
import { createConsole } from '../console.ts'
import { loadUi } from './load-ui.ts'
import { SearchThreads } from './search-threads.ts'

const webConsole: ServiceDefinition = createConsole({
  loadUi,
  sendHttp,
  createSearchRunner: (clock) => new SearchThreads(clock),
})

export { webConsole as console }
