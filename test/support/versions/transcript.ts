import { ZERO_UUID } from '@samsa/base'
import { jsonText, type Json, type JsonObject } from '@samsa/protocol/schema'
import type { TargetBroker } from '../inputs/index.ts'
import { type ResponseOrClosed, apiOf, CLOSED } from '../schema-client.ts'
import { consumerGroupRequests } from './consumer-group-requests.ts'
import { emptyRequest, filledRequest } from './requests.ts'
import { shareGroupRequests } from './share-group-requests.ts'
import { transactionRequests } from './transaction-requests.ts'

/** A topic ID that does not exist. */
const NO_TOPIC = 'MAAAAAAAQ_-AAAAAAAAAAA'
/** Response fields whose values depend on the run or the machine. */
const runSpecificFields = new Set(
  'clusterId host port producerId logAppendTimeMs timestamp memberId logDir totalBytes usableBytes'
    .concat(' clientInstanceId subscriptionId transactionStartTimeMs')
    .concat(' apiKeys supportedFeatures finalizedFeatures finalizedFeaturesEpoch')
    .split(' '),
)
/**
 * Matches the parts of a Produce response that are not compared: the error message, which Samsa words differently from
 * Apache Kafka (docs/differences.md), and the base offset, which changes with every request.
 */
const PRODUCE_DETAILS = /,"errorMessage":(null|"(\\.|[^"\\])*")|,"baseOffset":\d+/g
/** Samsa shortens the heartbeat interval of a member that waits for partitions (docs/differences.md). */
const WAITING_INTERVAL = /"heartbeatIntervalMs":500\b/
const SHARE_WAITING_INTERVAL = /"heartbeatIntervalMs":100\b/
/** Samsa words the error messages of share groups differently from Apache Kafka. */
const SHARE_MESSAGES = /,"(acknowledgeE|e)rrorMessage":(null|"(\\.|[^"\\])*")/g
/** Samsa numbers the endpoint information of a streams group differently (docs/differences.md). */
const ENDPOINT_EPOCH = /,"endpointInformationEpoch":-?\d+/
const nameFields = ['name', 'groupId', 'topicName', 'resourceName', 'transactionalId']
const UUIDS = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g

/**
 * Records a broker's responses to every version of an API. Each version gets three requests: an empty one, one for
 * a missing resource and one for an existing resource. Transaction and group APIs also get one request per
 * transaction or group state. Returns one line per version, merging consecutive versions with equal
 * responses.
 */
export async function buildTranscript(
  peer: TargetBroker,
  api: string,
  versions: readonly [number, number],
): Promise<string[]> {
  const lines: string[] = []
  // Each API uses its own topic and group name, so that resources created for other APIs can be filtered out of
  // lists.
  const own = `of-api-${apiOf(api).key}`
  const kinds = {
    nothing: (version: number) => Promise.resolve(emptyRequest(api, version)),
    nobody: (version: number) =>
      Promise.resolve(filledRequest(api, version, { text: `not-${own}`, topicId: NO_TOPIC })),
    somebody: async (version: number) => {
      const { name, topicId } = await peer.topic(own)
      return filledRequest(api, version, { text: name, topicId })
    },
  }
  const send = (build: (version: number) => Promise<JsonObject>) => async (version: number) =>
    textOf(api, await peer.send(api, version, await build(version)), own)
  for (const [kind, build] of Object.entries(kinds)) {
    // From v4, Apache Kafka never responds to an AddPartitionsToTxn request without transactions.
    const max = api === 'AddPartitionsToTxn' && kind === 'nothing' ? 3 : versions[1]
    lines.push(`${api} about ${kind}`, ...(await responseLines([versions[0], max], send(build))))
  }
  for (const [state, build] of transactionRequests(peer, api, own)) {
    const respond = send(build)
    const comparable = async (version: number): Promise<string> =>
      (await respond(version)).replace(PRODUCE_DETAILS, '')
    const linesOfState = await responseLines(versions, api === 'Produce' ? comparable : respond)
    lines.push(`${api} about ${state}`, ...linesOfState)
  }
  for await (const [state, build] of consumerGroupRequests(peer, api, own)) {
    const respond = send(build)
    const comparable = async (version: number): Promise<string> =>
      (await respond(version)).replace(WAITING_INTERVAL, '"heartbeatIntervalMs":5000')
    const isWaiting = /reconciling|joins a classic|regular expression/.test(state)
    const linesOfState = await responseLines(versions, isWaiting ? comparable : respond)
    lines.push(`${api} about ${state}`, ...linesOfState)
  }
  for await (const [state, respond] of shareGroupRequests(peer, api, own)) {
    const comparable = async (version: number) => textOf(api, await respond(version), own)
    lines.push(`${api} about ${state}`, ...(await responseLines(versions, comparable)))
  }
  return lines
}

async function responseLines(
  [min, max]: readonly [number, number],
  respond: (version: number) => Promise<string>,
): Promise<string[]> {
  const ranges: { from: number; to: number; response: string }[] = []
  for (let version = min; version <= max; version++) {
    const response = await respond(version)
    const last = ranges.at(-1)
    if (last?.response === response) last.to = version
    else ranges.push({ from: version, to: version, response })
  }
  return ranges.map(
    ({ from, to, response }) => `  v${from}${to > from ? `-${to}` : ''} ${response}`,
  )
}

function textOf(api: string, response: ResponseOrClosed, own: string): string {
  if (response === CLOSED) return CLOSED
  const text = jsonText(masked(response, own)).replace(UUIDS, 'UUID')
  if (api === 'StreamsGroupHeartbeat') {
    return text
      .replace(ENDPOINT_EPOCH, '')
      .replace('"partitionsByUserEndpoint":[]', '"partitionsByUserEndpoint":null')
      .replace(WAITING_INTERVAL, '"heartbeatIntervalMs":5000')
  }
  if (!api.includes('Share')) return text
  // Batches contain the time, so only their size is compared.
  return text
    .replace(SHARE_MESSAGES, '')
    .replace(SHARE_WAITING_INTERVAL, '"heartbeatIntervalMs":5000')
    .replace(/(?<="records":")[^"]+/g, (records) => `${Buffer.byteLength(records, 'base64')} bytes`)
}

/**
 * Normalizes a response for comparison: masks run-specific values, drops resources that were created to test other
 * APIs, and sorts arrays.
 */
function masked(json: Json, own: string): Json {
  if (json === null || typeof json !== 'object') return json
  if (Array.isArray(json)) {
    const items = json.filter((item) => !isOthers(item, own)).map((item) => masked(item, own))
    return items.sort((one, other) => (jsonText(one) < jsonText(other) ? -1 : 1))
  }
  const members = Object.entries(json).map(([name, value]): [string, Json] => [
    name,
    runSpecificFields.has(name) && isSet(value)
      ? '…'
      : name === 'topicId'
        ? idOf(value)
        : masked(value, own),
  ])
  return Object.fromEntries(members)
}

const isSet = (value: Json): boolean => value !== null && value !== '' && value !== -1
const isKnownId = (value: Json): boolean => value === NO_TOPIC || value === ZERO_UUID
const idOf = (value: Json): Json => (isKnownId(value) ? value : '…')

/**
 * Whether an item in a response array is an internal topic, or a topic, group or transactional ID that was created
 * to test another API.
 */
function isOthers(item: Json, own: string): boolean {
  if (item === null || typeof item !== 'object' || Array.isArray(item)) return false
  const name = nameFields.map((field) => item[field]).find((value) => typeof value === 'string')
  if (name === undefined || name.split(' ')[0] === own) return false
  return /^(__|(not-)?of-api-)/.test(name) && name !== `not-${own}`
}
