/** Logins to Amazon MSK with IAM, in the two forms of https://github.com/aws/aws-msk-iam-auth. */
import { messageOf, SAMSA_VERSION, tryParseObject } from '@samsa/base'
import type { SaslLogin } from '../../client-security.ts'
import { SecurityConfigError } from '../../security-config-error.ts'
import type { SecurityProperties } from '../../security-properties.ts'
import { bearerLogin } from '../given-login.ts'
import type { JaasEntry } from '../jaas/parse-jaas.ts'
import { checkClasses, loginModules, MSK_MECHANISM, mskClasses } from '../kafka-classes.ts'
import { SaslLoginError } from '../login-error.ts'
import { readJaasEntry } from '../mechanism-config.ts'
import type { SaslEnvironment } from '../sasl-environment.ts'
import { textOf } from '../sasl-text.ts'
import type { AwsIdentity, AwsIdentityOptions } from './aws-identity.ts'

/** Signs a request to connect to the broker at `host`. `signedHostOf` returns the host that the signature covers. */
type Signer = (host: string, signedHostOf: (region: string) => string) => Promise<URL>

const VERSION = '2020_10_22'
const USER_AGENT = `samsa/${SAMSA_VERSION}`
/** How long a failure to get credentials is repeated. Connections retry much more often than STS should be called. */
const FAILURE_MS = { retriable: 1000, lasting: 5000 }
const REGION_IN_AWS_NAME = /\.kafka(?:-\w+)?\.([a-z\d-]+)\.(?:amazonaws\.com(?:\.cn)?|api\.aws)\.?$/
/** As in AWS's library, a name in the user's own domain may have the region too. */
const REGION_IN_ANY_NAME =
  /(?<![a-z])((?:af|ap|ca|cn|eu|il|me|mx|sa|us(?:-gov)?)-(?:central|north|south|(?:north|south)?(?:east|west))-\d)/

/** Returns undefined unless the properties select IAM. Throws `SecurityConfigError`. */
export function readMskLogin(
  properties: SecurityProperties,
  environment: SaslEnvironment,
  section: readonly JaasEntry[] | undefined,
): SaslLogin | undefined {
  const mechanism = properties.get('sasl.mechanism')?.trim()
  const handler = properties.get('sasl.login.callback.handler.class')?.trim()
  const isBearer = mechanism === 'OAUTHBEARER' && handler === mskClasses.bearerHandler
  if (!isBearer && mechanism !== MSK_MECHANISM) return undefined
  checkClasses(properties, Object.values(mskClasses))
  const module = isBearer ? loginModules.OAUTHBEARER : mskClasses.loginModule
  const jaas = readJaasEntry(module, properties, () => section)
  const options = readOptions(jaas)
  const { openAwsIdentity } = environment
  if (openAwsIdentity === undefined) {
    const problem = 'a login to Amazon MSK with IAM is not available here.'
    throw new SecurityConfigError(properties.nameOf('sasl.mechanism'), problem)
  }
  const sign = createSigner(
    () => openAwsIdentity(options),
    jaas.options.get('samsa.aws.region'),
    environment,
  )
  return isBearer ? createBearerLogin(sign) : createIamLogin(sign)
}

/** The options for retries and debugging have no effect: a client retries its whole login. */
function readOptions({ key, options }: JaasEntry): AwsIdentityOptions {
  const get = (name: string): string | undefined => options.get(name)?.trim() || undefined
  const reject = (problem: string): never => {
    throw new SecurityConfigError(key, problem)
  }
  const [profile, arn] = [get('awsProfileName'), get('awsRoleArn')]
  if (get('awsMskRegionProvider') !== undefined)
    reject('awsMskRegionProvider names a Java class, which Samsa cannot load; set AWS_REGION.')
  if ((get('awsAddDefaultProviders') ?? 'true') !== 'true' && (profile ?? arn) === undefined)
    reject('awsAddDefaultProviders=false needs the option awsProfileName or awsRoleArn.')
  const stsRegion = get('awsStsRegion')
  // AWS's library also prefers the profile, and does not use it to assume the role.
  if (profile !== undefined || arn === undefined) return { profile, stsRegion }
  const [accessKeyId, secretAccessKey] = [get('awsRoleAccessKeyId'), get('awsRoleSecretAccessKey')]
  if ((accessKeyId === undefined) !== (secretAccessKey === undefined))
    reject('set both of the options awsRoleAccessKeyId and awsRoleSecretAccessKey, or neither.')
  const sessionToken = get('awsRoleSessionToken')
  const role = {
    arn,
    sessionName: get('awsRoleSessionName') ?? 'aws-msk-iam-auth',
    externalId: get('awsRoleExternalId'),
    caller:
      accessKeyId && secretAccessKey ? { accessKeyId, secretAccessKey, sessionToken } : undefined,
  }
  return { role, stsRegion }
}

function createSigner(
  open: () => Promise<AwsIdentity>,
  givenRegion: string | undefined,
  { clock }: SaslEnvironment,
): Signer {
  let opening: Promise<AwsIdentity> | undefined
  let failure: { readonly error: SaslLoginError; readonly endMs: number } | undefined
  return async (host, signedHostOf) => {
    if (failure !== undefined && clock.monotonicMs() < failure.endMs) throw failure.error
    const identity = await (opening ??= open())
    const region = givenRegion || regionOf(host.toLowerCase()) || identity.region
    if (!region)
      throw new SaslLoginError("the broker's host name has no AWS region; set AWS_REGION")
    try {
      const url = `https://${signedHostOf(region)}/?Action=kafka-cluster:Connect`
      const scope = { region, service: 'kafka-cluster', lifetimeSeconds: 900 }
      return new URL(await identity.presign(url, scope))
    } catch (cause) {
      const isRetriable = (cause as { isRetriable?: unknown }).isRetriable === true
      const message = `the client has no credentials to send. ${messageOf(cause)}`
      const error = new SaslLoginError(message, isRetriable)
      const endMs = clock.monotonicMs() + FAILURE_MS[isRetriable ? 'retriable' : 'lasting']
      failure = { error, endMs }
      throw error
    }
  }
}

function regionOf(host: string): string | undefined {
  return (REGION_IN_AWS_NAME.exec(host) ?? REGION_IN_ANY_NAME.exec(host))?.[1]
}

/** The only message is the signed request as JSON. Each login signs again, so a re-authentication has fresh keys. */
function createIamLogin(sign: Signer): SaslLogin {
  const buildMessage = async (host: string): Promise<Uint8Array> => {
    const url = await sign(host, () => (host.includes(':') ? `[${host}]` : host))
    const signed = [...url.searchParams].map(
      ([name, value]) => [name.toLowerCase(), value] as const,
    )
    const fields = { version: VERSION, host: url.host, 'user-agent': USER_AGENT }
    return Buffer.from(JSON.stringify({ ...fields, ...Object.fromEntries(signed) }))
  }
  return {
    mechanism: MSK_MECHANISM,
    begin(host) {
      let round = 0
      return {
        async respond(challenge) {
          if (++round === 1) return buildMessage(host)
          if (tryParseObject(textOf(challenge))?.['version'] === VERSION) return undefined
          throw new SaslLoginError("the broker's response is not that of Amazon MSK")
        },
      }
    },
  }
}

/** The token is the signed URL of the region's endpoint, in base64url. */
function createBearerLogin(sign: Signer): SaslLogin {
  const createToken = async (host: string): Promise<string> => {
    const url = await sign(host, (region) => `kafka.${region}.amazonaws.com`)
    const text = `${url.href}&User-Agent=${encodeURIComponent(USER_AGENT)}`
    return Buffer.from(text).toString('base64url')
  }
  return {
    mechanism: 'OAUTHBEARER',
    begin: (host) => bearerLogin(() => createToken(host)).begin(host),
  }
}
