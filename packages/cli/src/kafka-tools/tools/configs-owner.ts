import { Admin, type ClusterOptions, type ConfigResource } from '@samsa/client'
import { needsBrokers } from '../java-exception.ts'

/**
 * Passes the callback a client for the controller that the resource names, which alone knows its static configs and
 * log levels. Any other resource, and any client of brokers, needs no other client than `admin`.
 */
export async function withOwner<Value>(
  admin: Admin,
  options: ClusterOptions,
  { type, name }: ConfigResource,
  task: (owner: Admin) => Promise<Value>,
): Promise<Value> {
  if (options.usesControllers !== true || !type.startsWith('broker') || name === '')
    return task(admin)
  const { brokers: controllers } = await admin.describeCluster({ listsControllers: true })
  const controller = controllers.find(({ nodeId }) => nodeId === Number(name))
  if (controller === undefined)
    throw needsBrokers(`act for node ${name}, which is not a controller of this cluster`)
  const owner = new Admin({
    ...options,
    bootstrap: [{ host: controller.host, port: controller.port }],
  })
  try {
    return await task(owner)
  } finally {
    owner.close()
  }
}
