import { errorName } from '@samsa/protocol'
import type { JsonObject } from '@samsa/protocol/schema'
import { framed, header } from '../raw-connection.ts'
import { CLOSED, sendRequest } from '../schema-client.ts'
import type { Input } from './input.ts'
import { outcomeOf } from './outcome.ts'

const METADATA = 3
const LIST_OFFSETS = 2
const NO_TAGS = '00'

/** Decodes a hex string, ignoring spaces. */
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex')

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

/** A test case that makes the broker close the connection without a response. */
const closes = (name: string, sent: string, bytes: Uint8Array): Input => ({
  name,
  sent,
  expected: CLOSED,
  send: (to) => to.raw(bytes),
})

const request = (key: number, version: number, tags: string | null, body: string = ''): Buffer =>
  framed(header(key, version, 1, tags === null ? null : hex(tags)), hex(body))

export const frameInputs: readonly Input[] = [
  closes('a frame size of −1 closes the connection', 'a size of −1', int32(-1)),
  closes('a frame size of −2^31 closes the connection', 'a size of −2^31', int32(-2147483648)),
  closes(
    'a frame larger than socket.request.max.bytes closes the connection',
    'a size of 104,857,601',
    int32(104_857_601),
  ),
  closes(
    'an HTTP request closes the connection',
    'GET / HTTP/1.1',
    Buffer.from('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n'),
  ),
  closes(
    'a TLS handshake on a plaintext listener closes the connection',
    'a TLS hello',
    hex('16030100c8010000c40303'),
  ),
  closes('an empty frame closes the connection', 'a size of 0', int32(0)),
  closes('a one-byte frame closes the connection', 'one byte', framed(hex('00'))),
  closes(
    'a header truncated after the API key closes the connection',
    'two bytes',
    framed(hex('0012')),
  ),
  closes(
    'a header truncated inside the correlation ID closes the connection',
    'seven bytes',
    framed(hex('00120003000000')),
  ),
]

export const headerInputs: readonly Input[] = [
  closes('API key −1 closes the connection', 'API −1', request(-1, 0, null)),
  closes('API key 9999 closes the connection', 'API 9999', request(9999, 0, null)),
  closes(
    'an API version that is too new closes the connection',
    'Produce v99',
    request(0, 99, NO_TAGS),
  ),
  closes('API version −1 closes the connection', 'Metadata v−1', request(METADATA, -1, null)),
  closes(
    'Produce v2 closes the connection although it is advertised',
    'Produce v2',
    request(0, 2, null),
  ),
  closes('Vote on a client listener closes the connection', 'Vote v0', request(52, 0, NO_TAGS)),
  closes(
    'AllocateProducerIds on a client listener closes the connection',
    'AllocateProducerIds v0',
    request(67, 0, NO_TAGS),
  ),
  closes(
    'Envelope on a client listener closes the connection',
    'Envelope v0',
    request(58, 0, NO_TAGS),
  ),
  closes(
    'a client ID longer than its frame closes the connection',
    'client ID length 32,767, 1 byte left',
    framed(hex('0003 0001 00000001 7fff 61')),
  ),
  closes(
    'more tagged fields than the frame can hold close the connection',
    '2^32−1 tagged fields',
    request(METADATA, 9, 'ffffffff0f'),
  ),
  closes(
    'a tagged field longer than its frame closes the connection',
    'a tag length of 65,535 with no bytes left',
    request(METADATA, 9, '0100ffff03'),
  ),
]

export const bodyInputs: readonly Input[] = [
  closes(
    'an array longer than the rest of the frame closes the connection',
    '2^31−1 topics in ten bytes',
    request(METADATA, 1, null, '7fffffff 00000000000000000000'),
  ),
  closes(
    'null in a non-nullable array closes the connection',
    'topics −1',
    request(LIST_OFFSETS, 1, null, 'ffffffff ffffffff'),
  ),
  closes(
    'null in a non-nullable compact array closes the connection',
    'topics 0',
    request(LIST_OFFSETS, 6, NO_TAGS, 'ffffffff 00 00 00'),
  ),
  closes(
    'an unsigned varint longer than five bytes closes the connection',
    'a varint of six bytes',
    request(METADATA, 9, NO_TAGS, 'ffffffffff01 01 00 00 00 00'),
  ),
  closes(
    'null in a non-nullable string closes the connection',
    'a topic name length of −1',
    request(METADATA, 1, null, '00000001 ffff'),
  ),
  closes(
    'a string longer than its frame closes the connection',
    'topic name length 32,767, 1 byte left',
    request(METADATA, 1, null, '00000001 7fff 61'),
  ),
  closes(
    'a bytes field longer than its frame closes the connection',
    'a records length of 2^31−1 with 1 byte left',
    request(0, 3, null, 'ffff ffff 00007530 00000001 0001 61 00000001 00000000 7fffffff 00'),
  ),
]

const software = (name: string, version: string): Buffer =>
  Buffer.concat([name, version].map((text) => Buffer.from([text.length + 1, ...Buffer.from(text)])))

/** Builds a test case that sends an unusual ApiVersions request and expects a response. */
function apiVersions(
  name: string,
  sent: string,
  bytes: { readonly version?: number; readonly tags?: string; readonly body?: Buffer },
  expected: string,
): Input {
  const { version = 3, tags = NO_TAGS, body = software('test', '1') } = bytes
  const frame = framed(header(18, version, 1, hex(tags)), body, hex(NO_TAGS))
  return {
    name,
    sent,
    expected,
    // In every version the response starts with the correlation ID and the error code.
    send: async (to) => outcomeOfCode((await to.frame(frame))?.readInt16BE(4)),
  }
}

const outcomeOfCode = (code: number | undefined): string =>
  code === undefined ? CLOSED : errorName(code)

/** Builds ListOffsets v1 with six bytes per topic: an empty name and no partitions. */
const listOffsetsOf = (topicCount: number): Buffer =>
  framed(header(LIST_OFFSETS, 1, 1), int32(-1), int32(topicCount), Buffer.alloc(6 * topicCount))

const OTHER_CLUSTER = 'kqOKPINjT-yTfHZBQ4Vb9w'

/** Changes to the IDs that a node reports, with the outcomes of ApiVersions v5 on a broker and on a controller. */
const intendedNodes: readonly (readonly [
  string,
  JsonObject,
  broker: string,
  controller: string,
])[] = [
  ['the IDs from Metadata', {}, 'NONE', 'NONE'],
  ['another cluster ID', { clusterId: OTHER_CLUSTER }, 'REBOOTSTRAP_REQUIRED', 'NONE'],
  ['another node ID', { nodeId: 70 }, 'REBOOTSTRAP_REQUIRED', 'NONE'],
  ['only a cluster ID', { nodeId: -1 }, 'INVALID_REQUEST', 'INVALID_REQUEST'],
  ['only a node ID', { clusterId: null }, 'INVALID_REQUEST', 'INVALID_REQUEST'],
]

const intendedNodeInputs = intendedNodes.map(([sent, change, broker, controller]): Input => ({
  name: `ApiVersions with ${sent} returns ${broker} on a broker and ${controller} on a controller`,
  sent,
  expected: `${broker} ${controller}`,
  send: async (to) => {
    const metadata = (await to.send('Metadata', 12, { topics: [] })) as JsonObject
    const [{ nodeId }] = metadata['brokers'] as [{ nodeId: number }]
    const ids = { clusterId: metadata['clusterId']!, nodeId, ...change }
    const fields = { clientSoftwareName: 'test', clientSoftwareVersion: '1', ...ids }
    const responses = [to.address, to.controllerAddress].map((address) =>
      sendRequest(address, 'ApiVersions', 5, fields),
    )
    return (await Promise.all(responses)).map((response) => outcomeOf(response)).join(' ')
  },
}))

export const apiVersionsInputs: readonly Input[] = [
  apiVersions(
    'trailing bytes after a request are ignored',
    'and so on',
    { body: Buffer.concat([software('test', '1'), hex(NO_TAGS), Buffer.from('and so on')]) },
    'NONE',
  ),
  apiVersions(
    'tagged fields may repeat and be out of order',
    'tags 5, 5, 4',
    { tags: '03 0501aa 0501bb 0401cc' },
    'NONE',
  ),
  apiVersions(
    'an ApiVersions version that is too new returns UNSUPPORTED_VERSION',
    'ApiVersions v99',
    { version: 99, body: hex(NO_TAGS) },
    'UNSUPPORTED_VERSION',
  ),
  apiVersions(
    'ApiVersions rejects an empty client software name',
    'an empty name',
    { body: software('', '1') },
    'INVALID_REQUEST',
  ),
  apiVersions(
    'ApiVersions rejects a client software name with a space',
    'a b',
    { body: software('a b', '1') },
    'INVALID_REQUEST',
  ),
  apiVersions(
    'ApiVersions rejects a client software version that starts with a dash',
    '-1',
    { body: software('ab', '-1') },
    'INVALID_REQUEST',
  ),
  ...intendedNodeInputs,
  apiVersions(
    'a structure may have 10,000 tagged fields',
    '10,000 empty tags',
    { tags: `904e ${'0500'.repeat(10_000)}` },
    'NONE',
  ),
  apiVersions(
    'more than 10,000 tagged fields close the connection',
    '10,001 empty tags',
    { tags: `914e ${'0500'.repeat(10_001)}` },
    CLOSED,
  ),
  {
    name: 'an array of more than a million elements closes the connection',
    sent: 'ListOffsets v1, 1,000,001 topics',
    expected: CLOSED,
    send: (to) => to.raw(listOffsetsOf(1_000_001)),
  },
]
