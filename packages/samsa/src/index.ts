import { KAFKA_VERSION, SAMSA_VERSION } from '@samsa/base'
import type * as api from '../types/index.d.ts'
import { startNode } from './start-node.ts'

const versions: typeof api.versions = { samsa: SAMSA_VERSION, kafka: KAFKA_VERSION }

export { startNode, versions }
