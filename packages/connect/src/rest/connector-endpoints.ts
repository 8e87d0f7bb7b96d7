import { isObject } from '@samsa/base'
import type { HttpResponse } from '@samsa/service/http'
import type { SourceOffset } from '../api/index.ts'
import { isOffsetFields } from '../common/index.ts'
import { changeOffsets, readOffsets } from '../herder/connector-offsets.ts'
import { RequestError, WrongWorkerError } from '../herder/request-error.ts'
import { connectorOf } from '../herder/worker.ts'
import { configEntries, type TargetState } from '../storage/config-state.ts'
import { CONNECTOR, type Job } from '../storage/job.ts'
import type { LogEntry } from '../storage/log.ts'
import { showConfig, showConnector, showJob, showStatus } from './connector-views.ts'
import { type Call, type Endpoint, json } from './endpoint.ts'
import { configOf } from './plugin-endpoints.ts'
import { type NewConnector, parseNewConnector, putConnector } from './put-connector.ts'

async function listConnectors(call: Call): Promise<HttpResponse> {
  const { worker } = call.herder
  const names = [...worker.config.connectors.keys()]
  const expand = call.parameter('expand')
  if (expand.length === 0) return json(names)
  const entries: [string, object][] = []
  for (const name of names) {
    try {
      const status = expand.includes('status') ? await showStatus(worker, name) : undefined
      entries.push([
        name,
        { status, info: expand.includes('info') ? await showConnector(worker, name) : undefined },
      ])
    } catch (error) {
      // `GET /connectors?expand=…` omits a connector that has no status yet, or was deleted during the request.
      if (!(error instanceof RequestError)) throw error
    }
  }
  return json(Object.fromEntries(entries))
}

async function put(
  { herder }: Call,
  connector: NewConnector,
  mayReplace: boolean,
): Promise<HttpResponse> {
  const isNew = await putConnector(herder, connector, mayReplace)
  const response = json(await showConnector(herder.worker, connector.name), isNew ? 201 : 200)
  return isNew
    ? { ...response, headers: { location: `/connectors/${encodeURIComponent(connector.name)}` } }
    : response
}

function patch(call: Call): Promise<HttpResponse> {
  const { body, herder, name } = call
  herder.leader.ensureLeader()
  if (!isObject(body)) throw new RequestError(400, 'Expected a JSON object with the keys to change')
  return put(
    call,
    { name, config: configOf({ ...connectorOf(herder.worker, name).config, ...body }) },
    true,
  )
}

/** Writes a connector's records to the config topic, or fails with 404 if the connector does not exist. */
function change({ herder, name }: Call, entries: readonly LogEntry[]): Promise<void> {
  return herder.leader.change(() => {
    connectorOf(herder.worker, name)
    return entries
  })
}

async function setTarget(call: Call, state: TargetState): Promise<HttpResponse> {
  const isStop = state === 'STOPPED'
  await change(call, [
    ...(isStop ? configEntries.tasks(call.name, []) : []),
    configEntries.targetState(call.name, state),
  ])
  return { status: isStop ? 204 : 202 }
}

function taskOf(call: Call): Job {
  const [text = ''] = call.parameter('task')
  if (!/^\d{1,9}$/.test(text)) throw new RequestError(404, 'HTTP 404 Not Found')
  return { connector: call.name, task: Number(text) }
}

function restartJob({ herder }: Call, job: Job): HttpResponse {
  const { config, group } = herder.worker
  const connector = config.connectors.get(job.connector)
  if (connector === undefined) throw new RequestError(404, `Unknown connector: ${job.connector}`)
  if (job.task >= connector.tasks.length)
    throw new RequestError(404, `Unknown task: ${job.connector}-${job.task}`)
  if (herder.restartJob(job)) return { status: 204 }
  throw new WrongWorkerError(group.isLeader ? group.ownerOf(job) : group.leaderUrl)
}

async function restart(call: Call): Promise<HttpResponse> {
  const { herder, name } = call
  const isSet = (flag: string): boolean => call.parameter(flag)[0]?.toLowerCase() === 'true'
  const request = {
    connector: name,
    includesTasks: isSet('includeTasks'),
    isOnlyFailed: isSet('onlyFailed'),
  }
  if (!request.includesTasks && !request.isOnlyFailed)
    return restartJob(call, { connector: name, task: CONNECTOR })
  herder.leader.ensureLeader()
  const status = await showStatus(herder.worker, name, herder.jobsToRestart(request))
  await change(call, [configEntries.restart(request)])
  return json(status, 202)
}

function parseOffsets(text: string): readonly SourceOffset[] {
  const body: unknown = JSON.parse(
    text,
    (_key, value: unknown, { source = '' }: { source?: string } = {}) =>
      typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source)
        ? BigInt(source)
        : value,
  )
  const offsets: unknown = isObject(body) ? body['offsets'] : undefined
  if (!Array.isArray(offsets) || offsets.length === 0)
    throw new RequestError(
      400,
      'Partitions / offsets need to be provided for an alter offsets request',
    )
  return offsets.map((each: unknown) => {
    const { offset = null, partition } = isObject(each) ? each : {}
    if (isOffsetFields(partition) && (offset === null || isOffsetFields(offset)))
      return { partition, offset }
    throw new RequestError(
      400,
      'Each entry needs a "partition" and an "offset" that are flat JSON objects. The offset may be null',
    )
  })
}

async function alterOffsets(
  { herder, name }: Call,
  offsets: readonly SourceOffset[] | undefined,
): Promise<HttpResponse> {
  await changeOffsets(herder, name, offsets)
  return json({
    message: `The offsets for this connector have been ${offsets === undefined ? 'reset' : 'altered'} successfully`,
  })
}

function ensureAllowed({ herder }: Call, key: string, message: string): void {
  if (!herder.worker.context.settings.boolean(key)) throw new RequestError(403, message)
}

export const connectorEndpoints: readonly Endpoint[] = [
  { route: 'GET /connectors', query: ['expand'], handle: listConnectors },
  {
    route: 'POST /connectors',
    hasBody: true,
    handle: (call) => put(call, parseNewConnector(call.body), false),
  },
  {
    route: 'GET /connectors/{name}',
    handle: async ({ herder, name }) => json(await showConnector(herder.worker, name)),
  },
  {
    route: 'DELETE /connectors/{name}',
    async handle(call) {
      await change(call, configEntries.removal(call.name))
      call.herder.worker.statuses.resetTopics(call.name)
      return { status: 204 }
    },
  },
  {
    route: 'GET /connectors/{name}/config',
    handle: async ({ herder: { worker }, name }) =>
      json(await showConfig(worker, connectorOf(worker, name).config)),
  },
  {
    route: 'PUT /connectors/{name}/config',
    hasBody: true,
    handle: (call) => put(call, { name: call.name, config: configOf(call.body) }, true),
  },
  { route: 'PATCH /connectors/{name}/config', hasBody: true, handle: patch },
  {
    route: 'GET /connectors/{name}/status',
    handle: async ({ herder, name }) => json(await showStatus(herder.worker, name)),
  },
  {
    route: 'POST /connectors/{name}/restart',
    query: ['includeTasks', 'onlyFailed'],
    handle: restart,
  },
  { route: 'PUT /connectors/{name}/pause', handle: (call) => setTarget(call, 'PAUSED') },
  { route: 'PUT /connectors/{name}/resume', handle: (call) => setTarget(call, 'STARTED') },
  { route: 'PUT /connectors/{name}/stop', handle: (call) => setTarget(call, 'STOPPED') },
  {
    route: 'GET /connectors/{name}/tasks',
    async handle({ herder: { worker }, name }) {
      const configs = await Promise.all(
        connectorOf(worker, name).tasks.map((task) => showConfig(worker, task)),
      )
      return json(configs.map((config, task) => ({ id: { connector: name, task }, config })))
    },
  },
  {
    route: 'GET /connectors/{name}/tasks/{task}/status',
    handle(call) {
      const job = taskOf(call)
      const status = showJob(call.herder.worker, job)
      if (status === undefined)
        throw new RequestError(404, `No status found for task ${job.connector}-${job.task}`)
      return json(status)
    },
  },
  {
    route: 'POST /connectors/{name}/tasks/{task}/restart',
    handle: (call) => restartJob(call, taskOf(call)),
  },
  {
    route: 'GET /connectors/{name}/topics',
    handle(call) {
      ensureAllowed(call, 'topic.tracking.enable', 'Topic tracking is disabled.')
      return json({ [call.name]: { topics: call.herder.worker.statuses.topicsOf(call.name) } })
    },
  },
  {
    route: 'PUT /connectors/{name}/topics/reset',
    async handle(call) {
      ensureAllowed(call, 'topic.tracking.enable', 'Topic tracking is disabled.')
      ensureAllowed(call, 'topic.tracking.allow.reset', 'Topic tracking reset is disabled.')
      call.herder.worker.statuses.resetTopics(call.name)
      await call.herder.worker.statuses.flush()
      return { status: 202 }
    },
  },
  {
    route: 'GET /connectors/{name}/offsets',
    handle: async ({ herder, name }) => json({ offsets: await readOffsets(herder.worker, name) }),
  },
  {
    route: 'PATCH /connectors/{name}/offsets',
    hasBody: true,
    handle: (call) => alterOffsets(call, parseOffsets(call.bodyText)),
  },
  { route: 'DELETE /connectors/{name}/offsets', handle: (call) => alterOffsets(call, undefined) },
]
