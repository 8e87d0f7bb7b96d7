import { sendHttp } from '@samsa/base/node'
import type { ServiceDefinition } from '@samsa/service'
import { createConsole } from '../console.ts'
import { loadUi } from './load-ui.ts'

const webConsole: ServiceDefinition = createConsole({ loadUi, sendHttp })

export { webConsole as console }
