import type { ServiceDefinition } from '@samsa/service'
import { connectService } from './connect-service.ts'

/** The Connect worker of `samsa dev --with` and `startKafka`. */
export const connect: ServiceDefinition = connectService()
