import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { BrokerProcess, type BrokerProcessOptions } from '../../support/broker-process.ts'
import { programs } from '../../support/samsa-server.ts'

let refreshed: Promise<unknown> | undefined

/**
 * Rebuilds Samsa's JavaScript bundle if it is stale. Doing so up front keeps nodes that start together from each
 * rebuilding it.
 */
export async function refreshBundle(): Promise<void> {
  refreshed ??= promisify(execFile)(process.execPath, [programs.bundle, '--version'])
  await refreshed
}

/**
 * Starts a broker from the JavaScript bundle. That is much faster than starting from the sources, and these tests
 * start dozens of nodes.
 */
export async function startBundled(options: BrokerProcessOptions = {}): Promise<BrokerProcess> {
  await refreshBundle()
  return BrokerProcess.start({ ...options, program: 'bundle' })
}
