import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { BrokerProcess, type BrokerProcessOptions } from '../../support/broker-process.ts'
import { programs } from '../../support/samsa-server.ts'

let refreshed: Promise<unknown> | undefined

/** Rebuilds the bundle if it is stale, so that nodes starting together do not all try to. */
export async function refreshBundle(): Promise<void> {
  refreshed ??= promisify(execFile)(process.execPath, [programs.bundle, '--version'])
  await refreshed
}

/** Starts a broker from the bundle, which is much faster than from the sources. These tests start dozens of nodes. */
export async function startBundled(options: BrokerProcessOptions = {}): Promise<BrokerProcess> {
  await refreshBundle()
  return BrokerProcess.start({ ...options, program: 'bundle' })
}
