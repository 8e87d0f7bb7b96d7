import { addressText, BrokerError } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import type { Admin, ClusterOptions, ProducerOptions } from '@samsa/client'
import { type GivenBroker, LOCAL_BROKER } from './broker-options.ts'
import { readCommandConfig } from './command-config.ts'
import { CommandError } from './command-error.ts'

/** As our clients have them by default. */
const CONNECT_MS_MAX = 10_000
const REQUEST_MS_MAX = 30_000
const TLS_ALERT = 0x1503

/** What a client of ours needs for administration. */
export async function clusterOptionsFor(given: GivenBroker): Promise<ClusterOptions> {
  const { 'command-config': path, timeout } = given
  const doors = createNodeDoors()
  const { net, clock, random } = doors
  const file = path === undefined ? undefined : await readCommandConfig(path, doors)
  const bootstrap = given['bootstrap-server'] ?? file?.bootstrap ?? [LOCAL_BROKER]
  const limits = {
    connectMsMax: Math.min(timeout, CONNECT_MS_MAX),
    requestMsMax: Math.min(timeout, REQUEST_MS_MAX),
    operationMsMax: timeout,
  }
  return {
    net,
    clock,
    random,
    bootstrap,
    clientId: file?.clientId ?? 'samsa',
    security: file?.security,
    ...limits,
  }
}

/**
 * What it takes to read and write records. Rejects with `CommandError` where nobody answers, since clients would
 * go on trying.
 */
export async function clientOptionsFor(given: GivenBroker): Promise<ProducerOptions> {
  const options = await clusterOptionsFor(given)
  const [{ createBatchTools, loadNodeAccelerators }] = await Promise.all([
    import('@samsa/broker/accelerators'),
    ensureAnswer(given, options),
  ])
  return { ...options, tools: createBatchTools(loadNodeAccelerators()) }
}

/** Asked first, so that a wrong address is told at once instead of being tried again. */
async function ensureAnswer(given: GivenBroker, options: ClusterOptions): Promise<void> {
  const client = await import('@samsa/client')
  const admin = new client.Admin(options)
  try {
    await connect(admin, given, options)
  } finally {
    admin.close()
  }
}

/** Rejects with `CommandError` where no broker answers, or none lets this client in. */
export async function connect(
  admin: Admin,
  given: GivenBroker,
  options: ClusterOptions,
): Promise<void> {
  const { bootstrap, security } = options
  const where = bootstrap.map(addressText).join(', ')
  const path = given['command-config']
  const remedy = (keys: string): string =>
    path === undefined ? `Give ${keys} with --command-config FILE.` : `Check ${keys} in ${path}.`
  await admin.connect().catch((cause: unknown) => {
    if (cause instanceof BrokerError && cause.code === 'CLIENT_AUTHENTICATION_FAILED') {
      const isTls = cause.cause instanceof BrokerError && cause.cause.code === 'NET_TLS'
      const reason = isTls ? `${(cause.cause as Error).message}.` : cause.message
      throw new CommandError(`${reason} ${remedy(isTls ? 'ssl.*' : 'sasl.*')}`, { cause })
    }
    if (!isHangUp(cause)) throw unanswered(given, where, cause)
    const kind = security?.tls === undefined ? 'with' : 'without'
    throw new CommandError(
      `no broker answers at ${where}: it ends the connection, as listeners ${kind} TLS do. ${remedy('security.protocol')}`,
      { cause },
    )
  })
  const mechanisms = security?.login === undefined ? await admin.requiredMechanisms() : []
  if (mechanisms.length === 0) return
  const protocol = security?.tls === undefined ? 'SASL_PLAINTEXT' : 'SASL_SSL'
  throw new CommandError(
    `${where} wants a login with ${protocol} (${mechanisms.join(', ')}). ${remedy('security.protocol, sasl.mechanism and sasl.jaas.config')}`,
  )
}

function isHangUp(error: unknown): boolean {
  if (!(error instanceof BrokerError)) return false
  if (error.cause instanceof BrokerError) return isHangUp(error.cause)
  // Java sends a TLS alert first, whose head reads as the size of a response.
  const [, sizeBytes] = /a response of (\d+) bytes/.exec(error.message) ?? []
  if (Number(sizeBytes) >>> 16 === TLS_ALERT) return true
  return error.code === 'CLIENT_DISCONNECTED' || error.code === 'NET_RESET'
}

/** Nobody is there: what to do about it. */
function unanswered(given: GivenBroker, where: string, cause: unknown): CommandError {
  const remedy = 'Start one with samsa dev, or name another with --bootstrap-server.'
  const reason = silenceOf(cause, given.timeout)
  const why = reason === undefined ? '' : `: ${reason}`
  return new CommandError(`no broker answers at ${where}${why}. ${remedy}`, { cause })
}

/** Undefined where simply nothing listens. */
function silenceOf(error: unknown, timeoutMs: number): string | undefined {
  if (!(error instanceof BrokerError)) return undefined
  const { code, message, cause } = error
  if (cause instanceof BrokerError) return silenceOf(cause, timeoutMs)
  if (/ENOTFOUND|EAI_AGAIN/.test(message)) return 'the name of the host is not known'
  switch (code) {
    case 'NET_REFUSED':
      return undefined
    case 'CLIENT_BAD_RESPONSE':
      return 'what listens there does not speak the protocol of Kafka'
    case 'CLIENT_TIMED_OUT':
    case 'NET_TIMED_OUT':
      // Whoever says --timeout 10 means seconds: what a bare number is has to be seen.
      return timeoutMs < 1000
        ? `there was no answer within ${timeoutMs} ms (--timeout)`
        : 'there was no answer in time'
    default:
      return message.replace(/\.$/, '')
  }
}
