import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { BrokerProcess, type BrokerProcessOptions } from '../../support/broker-process.ts'
import { programs } from '../../support/samsa-server.ts'

let refreshed: Promise<unknown> | undefined

/** Makes a stale bundle anew, before nodes that start together each try to. */
export async function refreshBundle(): Promise<void> {
  refreshed ??= promisify(execFile)(process.execPath, [programs.bundle, '--version'])
  await refreshed
}

/** These tests start dozens of nodes, and the bundle starts much faster than the sources. */
export async function startBundled(options: BrokerProcessOptions = {}): Promise<BrokerProcess> {
  await refreshBundle()
  return BrokerProcess.start({ ...options, program: 'bundle' })
}
