import { fetchHttps } from '@samsa/base/node'
import { createDedicatedService, type CreateHost, type PluginHost } from '@samsa/connect'
import type { MirrorPlan } from '@samsa/mirror/dedicated'
import type { ServiceDefinition } from '@samsa/service'
import { findOwnAddress } from '@samsa/service/node'
import { createHost as createThreadHost } from '../services/connect-service.ts'
import type { Runtime } from './load-runtime.ts'

/** Returns the service that runs a plan's flows. `watch` wraps each worker's plug-in host. */
export function mirrorService(
  { findSizeProblem, mirror }: Runtime,
  { flows, servesRest }: MirrorPlan,
  watch: (host: PluginHost) => PluginHost = (host) => host,
): ServiceDefinition {
  // External plug-ins, such as a user's transform, are loaded only in threads.
  const createHost: CreateHost = (worker, context) =>
    watch(
      worker['plugin.path'] || worker['samsa.plugins']
        ? createThreadHost(worker, context)
        : mirror.createHost(worker, context.logger, context.version),
    )
  const workers = flows.map((flow) => ({
    ...flow,
    findSizeProblem: (count: number) => findSizeProblem(flow, count),
  }))
  return createDedicatedService(createHost, {
    workers,
    servesRest,
    fetchHttps,
    hostName: findOwnAddress(),
  })
}
