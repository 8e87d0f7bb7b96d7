import { isObject, KAFKA_VERSION } from '@samsa/base'
import { isLevel } from '../herder/loggers.ts'
import { ALGORITHM_HEADER, isSigned, SIGNATURE_HEADER } from '../herder/peers.ts'
import { RequestError } from '../herder/request-error.ts'
import { configEntries } from '../storage/config-state.ts'
import { type Call, type Endpoint, json } from './endpoint.ts'
import { configOf } from './plugin-endpoints.ts'

async function verifySignature(call: Call): Promise<void> {
  const { leader, worker } = call.herder
  if (worker.cluster === undefined)
    throw new RequestError(404, 'A standalone worker has no internal endpoints')
  if (!leader.requiresSignatures) return
  const [signature, algorithm] = [call.header(SIGNATURE_HEADER), call.header(ALGORITHM_HEADER)]
  if (signature === undefined || algorithm === undefined)
    throw new RequestError(400, 'Internal request missing required signature')
  if (!worker.context.settings.list('inter.worker.verification.algorithms').includes(algorithm)) {
    throw new RequestError(
      400,
      "The request's signature algorithm is not in this worker's inter.worker.verification.algorithms",
    )
  }
  const isValid = (): boolean =>
    worker.config.sessionKey !== undefined &&
    isSigned(worker.config.sessionKey, algorithm, call.bodyText, signature)
  // Before rejecting a signature, catch up with the config topic: the sender may have a newer session key.
  if (!isValid()) await worker.configLog.readToEnd()
  if (!isValid()) throw new RequestError(403, 'Internal request contained invalid signature.')
}

export const workerEndpoints: readonly Endpoint[] = [
  {
    route: 'GET /',
    handle: ({ herder }) =>
      json({
        // Report an Apache Kafka version instead of Samsa's, because REST clients use it to detect supported features.
        version: KAFKA_VERSION,
        commit: `samsa-${herder.worker.context.version}`,
        kafka_cluster_id: herder.clusterId,
      }),
  },
  {
    route: 'GET /health',
    isAlwaysUp: true,
    handle({ herder }) {
      if (herder.isReady)
        return json({
          status: 'healthy',
          message: 'Worker has completed startup and is ready to handle requests.',
        })
      if (!herder.hasStarted)
        return json({ status: 'starting', message: 'Worker is still starting up.' }, 503)
      return json(
        {
          status: 'unhealthy',
          message: 'Worker is not in its group, and may be unable to reach Kafka.',
        },
        500,
      )
    },
  },
  {
    route: 'POST /connectors/{name}/tasks',
    hasBody: true,
    isInternal: true,
    async handle(call) {
      await verifySignature(call)
      if (!Array.isArray(call.body))
        throw new RequestError(400, 'Expected a JSON array of task configs')
      await call.herder.leader.putTasks(call.name, call.body.map(configOf))
      return { status: 204 }
    },
  },
  {
    route: 'PUT /connectors/{name}/fence',
    isInternal: true,
    async handle(call) {
      await verifySignature(call)
      await call.herder.leader.fence(call.name)
      return { status: 204 }
    },
  },
]

export const adminEndpoints: readonly Endpoint[] = [
  {
    route: 'GET /admin/loggers',
    isAlwaysUp: true,
    handle: ({ herder }) => json(Object.fromEntries(herder.loggers.levels)),
  },
  {
    route: 'GET /admin/loggers/{name}',
    isAlwaysUp: true,
    handle({ herder, name }) {
      const level = herder.loggers.levels.get(name)
      if (level === undefined) throw new RequestError(404, `Logger ${name} not found.`)
      return json(level)
    },
  },
  {
    route: 'PUT /admin/loggers/{name}',
    query: ['scope'],
    hasBody: true,
    async handle(call) {
      const { body, herder, name } = call
      const given = isObject(body) ? body['level'] : undefined
      if (typeof given !== 'string')
        throw new RequestError(400, "Desired 'level' parameter was not specified in request.")
      const level = given.toUpperCase()
      if (!isLevel(level)) throw new RequestError(404, `invalid log level '${given}'.`)
      if (call.parameter('scope')[0]?.toLowerCase() !== 'cluster')
        return json(herder.loggers.setLevel(name, level))
      // Any worker may write a log level to the config topic, because no decision of the leader depends on it.
      await herder.worker.configLog.write([configEntries.logLevel(name, level)])
      return { status: 204 }
    },
  },
]
