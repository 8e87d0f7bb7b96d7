import { isoTime } from '@samsa/base'
import { brokerLoads, type ClusterModel } from '@samsa/reassignment'
import type { UserTaskInfo, UserTaskStatus } from '../api/index.ts'
import { BalancerError } from '../balancer-error.ts'
import { roles } from '../config/users.ts'
import { topicsOf } from '../core/planner.ts'
import { clusterView } from '../views/cluster-view.ts'
import {
  clusterLoadOf,
  clusterLoadText,
  partitionLoadView,
  partitionResources,
} from '../views/load-view.ts'
import {
  analyzerStateOf,
  anomalyDetectorStateOf,
  executorStateOf,
  monitorStateOf,
} from '../views/state-view.ts'
import { outlineView, tableText, type View } from '../views/text.ts'
import { type Call, type Endpoint, names, type TaskWork } from './endpoint.ts'
import { badRequest } from './parameters.ts'

function withModel(
  { core }: Call,
  viewOf: (model: ClusterModel) => View | Promise<View>,
): TaskWork {
  return async (task) => {
    task.beginStep('GENERATING_CLUSTER_MODEL', 'Reading the load of the partitions.')
    return viewOf(await core.sampler.model())
  }
}

function respondState({ core, parameters }: Call): View {
  const wanted = parameters.choices('substates', [
    'monitor',
    'executor',
    'analyzer',
    'anomaly_detector',
  ])
  const has = (name: (typeof wanted)[number]): boolean =>
    wanted.length === 0 || wanted.includes(name)
  const isVerbose = parameters.flag('verbose') || parameters.flag('super_verbose')
  return outlineView({
    ...(has('monitor') && { MonitorState: monitorStateOf(core) }),
    ...(has('executor') && { ExecutorState: executorStateOf(core, isVerbose) }),
    ...(has('analyzer') && { AnalyzerState: analyzerStateOf(core, isVerbose) }),
    ...(has('anomaly_detector') && { AnomalyDetectorState: anomalyDetectorStateOf(core) }),
  })
}

function prepareLoad(call: Call): TaskWork {
  const showsDisks = call.parameters.flag('populate_disk_info')
  const showsOnlyCapacity = call.parameters.flag('capacity_only')
  return withModel(call, (model) => {
    const load = clusterLoadOf(
      model,
      brokerLoads(showsOnlyCapacity ? { ...model, partitions: [] } : model),
      { showsDisks },
    )
    return { json: () => ({ version: 1, ...load }), text: () => clusterLoadText(load) }
  })
}

function preparePartitionLoad(call: Call): TaskWork {
  const { parameters } = call
  const [resource = 'disk'] = parameters.choices('resource', Object.keys(partitionResources))
  const amountOf = partitionResources[resource]!
  const entries = parameters.integer('entries', 0)
  const filter = parameters.pattern('topic')
  const brokerIds = parameters.brokerIds('brokerid')
  const [, first, last = first] =
    /^(\d+)(?:-(\d+))?$/.exec(parameters.text('partition') ?? `0-${2 ** 31}`) ?? []
  if (first === undefined) throw badRequest('partition must be a number or a range, such as 0-9.')
  return withModel(call, (model) => {
    const topics = filter && topicsOf(model, filter)
    const selected = model.partitions.filter(
      ({ topic, partition, leader }) =>
        topics?.has(topic) !== false &&
        partition >= Number(first) &&
        partition <= Number(last) &&
        (brokerIds.length === 0 || brokerIds.includes(leader)),
    )
    return partitionLoadView(
      selected.sort((one, other) => amountOf(other) - amountOf(one)).slice(0, entries),
    )
  })
}

function prepareClusterState(call: Call): TaskWork {
  const filter = call.parameters.pattern('topic')
  const isVerbose = call.parameters.flag('verbose')
  return withModel(call, async (model) => {
    const { controllerId } = await call.core.admin.describeCluster()
    const topics = filter && topicsOf(model, filter)
    return clusterView(model, {
      controllerId,
      isVerbose,
      isListed: (topic) => topics?.has(topic) !== false,
    })
  })
}

const taskStatuses: readonly UserTaskStatus[] = [
  'Active',
  'InExecution',
  'Completed',
  'CompletedWithError',
]

async function respondUserTasks({ core, parameters, tasks }: Call): Promise<View> {
  const statuses = parameters.choices('types', taskStatuses, (text) =>
    taskStatuses.find((status) => status.toLowerCase() === text.toLowerCase().replaceAll('_', '')),
  )
  const ids = parameters.list('user_task_ids')
  const allows = (list: readonly string[], value: string): boolean =>
    list.length === 0 || list.some((it) => it.toLowerCase() === value.toLowerCase())
  const hasResponses = parameters.flag('fetch_completed_task')
  await core.waitForState()
  // Do not report a task as missing before the state topic is read, or Strimzi's operator would start over.
  if (!core.state.wasRead && ids.some((id) => tasks.find(id) === undefined)) {
    throw new BalancerError(
      'notReady',
      core.state.problem ?? 'The stored tasks are not read yet. Retry later.',
    )
  }
  const userTasks = tasks
    .list()
    .filter((it) => allows(ids, it.id) && allows(statuses, it.status))
    .filter(
      (it) =>
        allows(parameters.list('client_ids'), it.client) &&
        allows(parameters.list('endpoints'), it.endpoint),
    )
    .slice(0, parameters.integer('entries', 0))
    .map((it): UserTaskInfo => ({
      UserTaskId: it.id,
      RequestURL: it.url,
      ClientIdentity: it.client,
      StartMs: String(it.startMs),
      Status: it.status,
      ...(it.outcome !== undefined && { Outcome: it.outcome }),
      ...(hasResponses && it.response !== undefined && { originalResponse: it.response.body }),
    }))
  // Once a client has seen its task's result in `user_tasks`, an identical request must start a new task.
  for (const { UserTaskId, Status } of ids.length === 0 ? [] : userTasks) {
    if (Status !== 'Active') tasks.markDelivered(UserTaskId)
  }
  const rows = userTasks.map((it) => [
    it.UserTaskId,
    it.ClientIdentity,
    isoTime(Number(it.StartMs)),
    it.Status,
    it.RequestURL,
    it.Outcome ?? '',
  ])
  return {
    json: () => ({ version: 1, userTasks }),
    text: () =>
      tableText([['USER TASK ID', 'CLIENT', 'START', 'STATUS', 'REQUEST', 'OUTCOME'], ...rows], 6) +
      userTasks
        .map((it) =>
          it.originalResponse === undefined
            ? ''
            : `\nResponse of ${it.UserTaskId}:\n${it.originalResponse}\n`,
        )
        .join(''),
  }
}

const loadParameters = names('start end allow_capacity_estimation')

/** The endpoints that change nothing and compute no proposal. */
export const readEndpoints: readonly Endpoint[] = [
  {
    name: 'state',
    method: 'GET',
    role: 'USER',
    parameters: names('substates verbose super_verbose'),
    respond: respondState,
  },
  {
    name: 'load',
    method: 'GET',
    role: 'USER',
    parameters: [...loadParameters, ...names('time populate_disk_info capacity_only')],
    prepare: prepareLoad,
  },
  {
    name: 'partition_load',
    method: 'GET',
    role: 'USER',
    parameters: [
      ...loadParameters,
      ...names(
        'resource entries topic partition brokerid min_valid_partition_ratio max_load avg_load',
      ),
    ],
    prepare: preparePartitionLoad,
  },
  {
    name: 'kafka_cluster_state',
    method: 'GET',
    role: 'VIEWER',
    parameters: names('topic verbose'),
    prepare: prepareClusterState,
  },
  {
    name: 'user_tasks',
    method: 'GET',
    role: 'VIEWER',
    parameters: names('user_task_ids client_ids endpoints types entries fetch_completed_task'),
    respond: respondUserTasks,
  },
  {
    name: 'permissions',
    method: 'GET',
    role: 'VIEWER',
    parameters: [],
    respond: ({ user }) => outlineView({ roles: user?.roles ?? roles }),
  },
]
