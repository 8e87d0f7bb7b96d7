import { buildWorkerProperties } from '../../peers/services.ts'
import { freePortPair } from '../../support/free-ports.ts'
import { ServiceProcess } from '../../support/service-process.ts'
import type { Config } from './connect-client.ts'

/** Runs a distributed worker with the group, topics and converters of the Apache worker that `startPeer` runs. */
export async function spawnWorker(bootstrap: string, config: Config = {}): Promise<ServiceProcess> {
  const url = `http://127.0.0.1:${await freePortPair()}`
  const properties = { ...buildWorkerProperties(bootstrap, url), ...config }
  return ServiceProcess.start(['connect', 'start'], { properties, healthUrl: `${url}/health` })
}
