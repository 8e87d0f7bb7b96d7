/** The messages of a login to Amazon MSK. STS is a mock on loopback, and the metadata service is disabled. */
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { NodeClock, NodeRandom } from '@samsa/base/node'
import { denyRole, grantRole } from '@samsa/object-store/mock-sts'
import { loginModules, mskClasses, readClientSecurity, type SaslLogin } from '@samsa/security'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { createCredentialAccess } from '../src/node/index.ts'

type Fields = Record<string, string>

const HOST = 'b-1.orders.a1b2c3.c2.kafka.us-east-1.amazonaws.com'
const MINUTE_MS = 60_000
/** Written by support/RecordMskLogins.java. */
const recorded = readFileSync(new URL('support/msk-logins.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Fields)

function setVariables(variables: Record<string, string | undefined>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'] })
  setVariables({
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: 'EXAMPLEKEY',
    AWS_SECRET_ACCESS_KEY: 'example/secret+key',
    AWS_REGION: 'eu-west-1',
  })
})

afterEach(() => void vi.useRealTimers().unstubAllEnvs())

const iamFile = (options = ''): Fields => ({
  'sasl.mechanism': 'AWS_MSK_IAM',
  'sasl.jaas.config': `${mskClasses.loginModule} required ${options};`,
  'sasl.client.callback.handler.class': mskClasses.clientHandler,
})
const bearerFile = (options = ''): Fields => ({
  'sasl.mechanism': 'OAUTHBEARER',
  'sasl.jaas.config': `${loginModules.OAUTHBEARER} required ${options};`,
  'sasl.login.callback.handler.class': mskClasses.bearerHandler,
  'sasl.client.callback.handler.class': mskClasses.bearerHandler,
})

async function readLogin(file: Fields, access = createCredentialAccess()): Promise<SaslLogin> {
  const properties = new Map(Object.entries({ 'security.protocol': 'SASL_PLAINTEXT', ...file }))
  const doors = { ...access, clock: new NodeClock(), random: new NodeRandom() }
  return (await readClientSecurity(properties, doors)).login!
}

function parseToken(token: string): Fields {
  const { host, searchParams } = new URL(Buffer.from(token, 'base64url').toString())
  const fields = [...searchParams].map(([name, value]) => [name.toLowerCase(), value] as const)
  return { host, ...Object.fromEntries(fields) }
}

/** Returns the fields of the first message, in either form. */
async function sign(login: SaslLogin, host = HOST): Promise<Fields> {
  const message = Buffer.from((await login.begin(host).respond(new Uint8Array()))!).toString()
  const token = /auth=Bearer ([\w-]+)/.exec(message)?.[1]
  return token === undefined ? (JSON.parse(message) as Fields) : parseToken(token)
}

const keyOf = async (login: SaslLogin) => (await sign(login))['x-amz-credential']!.split('/')[0]

function write(content: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-msk-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'file'), content)
  return join(folder, 'file')
}

async function startSts(failure?: ReturnType<typeof denyRole>) {
  const requests: Fields[] = []
  const server = createServer((incoming, outgoing) => {
    void text(incoming).then((body) => {
      const signer = /Credential=(\w+)\/\d+\/([\w-]+)/.exec(incoming.headers.authorization!)!
      const form = Object.fromEntries(new URLSearchParams(body))
      const count = requests.push({ ...form, key: signer[1]!, region: signer[2]! })
      const reply = failure ?? grantRole({ body }, `role${count}`)
      return outgoing.writeHead(reply.status ?? 200, reply.headers).end(reply.body)
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  setVariables({
    AWS_ENDPOINT_URL_STS: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  })
  return requests
}

test.for(recorded.map((line) => ('token' in line ? parseToken(line['token']) : line)))(
  "the message for $host has the fields and the signature of AWS's library for Java (%#)",
  async (fields) => {
    const time = fields['x-amz-date']!.replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:')
    vi.setSystemTime(new Date(time))
    setVariables({ AWS_SESSION_TOKEN: fields['x-amz-security-token'] })
    const isBearer = !('version' in fields)
    const login = await readLogin(isBearer ? bearerFile() : iamFile())
    expect(await sign(login, isBearer ? 'kafka.example.com' : fields['host'])).toEqual({
      ...fields,
      'user-agent': expect.stringMatching(/^samsa\//),
    })
  },
)

test("the region is the option's, the host name's or the variable's, and never a guess", async () => {
  const hostOf = async (options: string, host: string) =>
    (await sign(await readLogin(bearerFile(options)), host))['host']
  expect(await hostOf('samsa.aws.region="sa-east-1"', HOST)).toBe('kafka.sa-east-1.amazonaws.com')
  expect(await hostOf('', HOST.replace('orders', 'from-eu-west-2'))).toContain('.us-east-1.')
  expect(await hostOf('', 'bus-east-1.example.com')).toContain('.eu-west-1.')
  setVariables({ AWS_REGION: undefined })
  await expect(hostOf('', 'localhost')).rejects.toThrow('set AWS_REGION')
})

test.for([iamFile, bearerFile])('awsProfileName comes before the variables (%#)', async (file) => {
  const keys = '[reader]\naws_access_key_id = reader\naws_secret_access_key = s'
  setVariables({ AWS_SHARED_CREDENTIALS_FILE: write(keys) })
  expect(await keyOf(await readLogin(file('awsProfileName="reader"')))).toBe('reader')
  const mistyped = await readLogin(file('awsProfileName="typo"'))
  await expect(keyOf(mistyped)).rejects.toThrow('The AWS profile typo is in no readable file')
})

test('awsRoleArn is assumed once, and again under the same session name before it expires', async () => {
  const requests = await startSts()
  const login = await readLogin(
    iamFile('awsRoleArn="arn:reader" awsDebugCreds=true awsMaxRetries="7"'),
  )
  expect(await Promise.all([keyOf(login), keyOf(login)])).toEqual(['role1', 'role1'])
  vi.setSystemTime(Date.now() + 59.5 * MINUTE_MS)
  expect(await sign(login)).toMatchObject({
    'x-amz-credential': expect.stringMatching(/^role2\//),
    'x-amz-security-token': 'session',
  })
  const request = { RoleArn: 'arn:reader', RoleSessionName: 'aws-msk-iam-auth', key: 'EXAMPLEKEY' }
  expect(requests).toMatchObject([request, request])
})

test('clients with the same options share their credentials', async () => {
  const requests = await startSts()
  const access = createCredentialAccess()
  const keyFor = async (arn: string) =>
    keyOf(await readLogin(iamFile(`awsRoleArn="${arn}"`), access))
  expect([await keyFor('a'), await keyFor('b'), await keyFor('a')]).toEqual([
    'role1',
    'role2',
    'role1',
  ])
  expect(requests).toHaveLength(2)
})

test("the role's options reach STS", async () => {
  const requests = await startSts()
  const options = `awsRoleArn="arn" awsRoleSessionName="mirror" awsStsRegion="us-west-2"
    awsRoleExternalId="x" awsRoleAccessKeyId="own" awsRoleSecretAccessKey="s"`
  expect(await keyOf(await readLogin(bearerFile(options)))).toBe('role1')
  expect(requests).toMatchObject([
    { RoleSessionName: 'mirror', ExternalId: 'x', region: 'us-west-2', key: 'own' },
  ])
})

test.for([
  [403, 'AccessDenied', false],
  [400, 'Throttling', true],
] as const)(
  'HTTP %i from STS names STS, and the next login does not call it again',
  async ([status, code, isRetriable]) => {
    setVariables({ AWS_MAX_ATTEMPTS: '1' })
    const requests = await startSts(denyRole(status, code))
    const login = await readLogin(iamFile('awsRoleArn="arn"'))
    const failure = {
      isRetriable,
      message: expect.stringMatching(new RegExp(`AWS STS.* HTTP ${status}, ${code}`)),
    }
    await expect(sign(login)).rejects.toMatchObject(failure)
    await expect(sign(login)).rejects.toMatchObject(failure)
    expect(requests).toHaveLength(1)
  },
)

test('without credentials, the error says how to supply them', async () => {
  setVariables({ AWS_ACCESS_KEY_ID: undefined })
  await expect(sign(await readLogin(iamFile()))).rejects.toMatchObject({
    isRetriable: false,
    message: expect.stringContaining('No AWS credentials. Set AWS_ACCESS_KEY_ID'),
  })
})

test("the token of AWS's signer may be in a file", async () => {
  const { token } = recorded.find((line) => 'token' in line)!
  const url = `file:${write(token!)}`
  const file = { 'sasl.mechanism': 'OAUTHBEARER', 'sasl.oauthbearer.token.endpoint.url': url }
  expect(await sign(await readLogin(file))).toEqual(parseToken(token!))
})

test.for<[string, Fields]>([
  ['awsMskRegionProvider names a Java class', iamFile('awsMskRegionProvider="a.B"')],
  ['needs the option awsProfileName or awsRoleArn', iamFile('awsAddDefaultProviders="false"')],
  ['or neither', iamFile('awsRoleArn="arn" awsRoleAccessKeyId="own"')],
  ['with sasl.mechanism=AWS_MSK_IAM', { ...iamFile(), 'sasl.mechanism': 'PLAIN' }],
])('a mistake in the file is rejected with "%s"', async ([message, file]) => {
  await expect(readLogin(file)).rejects.toThrow(message)
})
