import type { AnomalyType } from '../api/index.ts'
import { healedTypes } from '../config/balancer-config.ts'
import { anomalyTypes } from '../views/state-view.ts'
import { messageView, outlineView, type View } from '../views/text.ts'
import { type Call, type Endpoint, names, reasonOf } from './endpoint.ts'
import { limitParameters, readLimits } from './move-endpoints.ts'
import { badRequest } from './parameters.ts'

/** Stops the execution and waits for its end, because Strimzi's operator starts the next one right after a stop. */
async function respondStop({ core: { config, executor } }: Call): Promise<View> {
  const taskId = await executor.stop()
  if (taskId === undefined) return messageView('No execution is in progress.')
  const hasEnded = await executor.waitForEnd(taskId, config.tasks.blockMsMax)
  return messageView(hasEnded ? 'Proposal execution stopped.' : 'Proposal execution is stopping.')
}

function setPaused(call: Call, isPaused: boolean): View {
  call.core.sampler.isPaused = isPaused
  call.core.sampler.pauseReason = reasonOf(call)
  return messageView(`Metric sampling ${isPaused ? 'paused' : 'resumed'}.`)
}

async function respondAdmin(call: Call): Promise<View> {
  const {
    core: { detector, executor, history },
    parameters,
  } = call
  const enabled = parameters.choices('enable_self_healing_for', healedTypes)
  const disabled = parameters.choices('disable_self_healing_for', anomalyTypes)
  if (enabled.some((type) => disabled.includes(type)))
    throw badRequest('Self-healing cannot be both enabled and disabled for one type.')
  const removed = parameters.brokerIds('drop_recently_removed_brokers')
  const demoted = parameters.brokerIds('drop_recently_demoted_brokers')
  const limits = readLimits(call)
  const changes = limitParameters.filter((name) => parameters.text(name) !== undefined)
  const execution = executor.run?.execution
  if (changes.length > 0 && execution === undefined) {
    throw badRequest(
      `${changes[0]} applies to the execution in progress, and this balancer runs none.`,
    )
  }
  // Turn self-healing on or off last, so that it stays unchanged if another part of the `admin` request fails.
  await history.forgetBrokers('removed', removed)
  await history.forgetBrokers('demoted', demoted)
  if (changes.length > 0) execution?.adjust(limits)
  const healed: Set<AnomalyType> = detector.healed
  const describe = () =>
    Object.fromEntries([...enabled, ...disabled].map((type) => [type, healed.has(type)]))
  const before = describe()
  for (const type of enabled) healed.add(type)
  for (const type of disabled) healed.delete(type)
  return outlineView({
    ...(enabled.length + disabled.length > 0 && {
      selfHealingEnabledBefore: before,
      selfHealingEnabledAfter: describe(),
    }),
    ...(changes.length > 0 && {
      ongoingConcurrencyChangeRequest: changes
        .map((name) => `${name}=${parameters.text(name)}`)
        .join(', '),
    }),
    ...(removed.length + demoted.length > 0 && {
      dropRecentBrokersRequest: `Recently removed: [${history.recentBrokers('removed').join(', ')}]. Recently demoted: [${history.recentBrokers('demoted').join(', ')}].`,
    }),
  })
}

const control = (
  name: string,
  parameters: readonly string[],
  respond: (call: Call) => View | Promise<View>,
): Endpoint => ({
  name,
  method: 'POST',
  role: 'ADMIN',
  parameters: [...parameters, 'review_id'],
  respond,
})

/** The REST endpoints that stop an execution, pause or resume load sampling, or change the balancer's settings. */
export const controlEndpoints: readonly Endpoint[] = [
  control('stop_proposal_execution', names('force_stop stop_external_agent'), respondStop),
  control('pause_sampling', [], (call) => setPaused(call, true)),
  control('resume_sampling', [], (call) => setPaused(call, false)),
  control(
    'admin',
    [
      ...limitParameters,
      ...names(`enable_self_healing_for disable_self_healing_for drop_recently_removed_brokers drop_recently_demoted_brokers
        enable_concurrency_adjuster_for disable_concurrency_adjuster_for min_isr_based_concurrency_adjustment`),
    ],
    respondAdmin,
  ),
]
