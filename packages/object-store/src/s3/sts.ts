import { type HttpResponse, serverTimeOf } from '../http/client.ts'
import {
  buildFormPost,
  cacheSession,
  callTokenService,
  readSecretFile,
  rejectCredentials,
  sendWithCredentials,
  type Session,
  type Supplier,
} from '../http/credentials.ts'
import type { Environment } from '../http/proxy.ts'
import { readXmlElement } from '../http/xml.ts'
import { errorOfAws, hasStaleKeys } from './errors.ts'
import { findEndpoint, hostOfService, readCaBundle } from './shared-config.ts'
import { type AccessKeys, signPost } from './signature.ts'

export type CredentialsSource = Supplier<AccessKeys>

export interface Role {
  readonly arn: string
  readonly sessionName: string | undefined
  readonly externalId?: string | undefined
}

/** Returns the temporary keys of an IAM role, which are requested from STS with the credentials of `caller`. */
export function assumeRole(
  caller: CredentialsSource,
  role: Role,
  env: Environment,
  region: string,
): CredentialsSource {
  const fields = {
    Action: 'AssumeRole',
    ...fieldsOf(role),
    ...(role.externalId ? { ExternalId: role.externalId } : {}),
  }
  const send = (keys: AccessKeys) => callSts(env, region, fields, keys)
  return cacheSession(async () =>
    readSession(await sendWithCredentials(caller, send, hasStaleKeys)),
  )
}

export function assumeRoleWithToken(
  path: string,
  role: Role,
  env: Environment,
  region: string,
): CredentialsSource {
  return cacheSession(async () => {
    // Kubernetes rotates the web identity token before it expires, so its file is read for each STS request.
    const token = await readSecretFile(path, 'AWS_WEB_IDENTITY_TOKEN_FILE or the profile')
    const fields = {
      Action: 'AssumeRoleWithWebIdentity',
      ...fieldsOf(role),
      WebIdentityToken: token,
    }
    return readSession(await callSts(env, region, fields))
  })
}

function fieldsOf({ arn, sessionName }: Role): Record<string, string> {
  return { RoleArn: arn, RoleSessionName: sessionName || 'samsa' }
}

function callSts(
  env: Environment,
  bucketRegion: string,
  fields: Readonly<Record<string, string>>,
  caller?: AccessKeys,
): Promise<HttpResponse> {
  const region = env['AWS_REGION'] || bucketRegion
  const url = findEndpoint('sts', env) ?? `https://${hostOfService('sts', region)}`
  const post = buildFormPost(url, { Version: '2011-06-15', ...fields })
  const sign = (timeMs: number) => ({
    ...post,
    headers: caller ? signPost(post, caller, { region, service: 'sts', timeMs }) : post.headers,
    secrets: [...post.secrets!, caller?.sessionToken],
  })
  return callTokenService(env, sign, readCaBundle)
}

function readSession(response: HttpResponse): Session<AccessKeys> {
  if (response.status !== 200) throw errorOfAws(response)
  const read = (name: string): string =>
    readXmlElement(response.text, name) ||
    rejectCredentials(`The response of STS has no ${name}. Check its endpoint.`)
  const value = {
    accessKeyId: read('AccessKeyId'),
    secretAccessKey: read('SecretAccessKey'),
    sessionToken: read('SessionToken'),
  }
  return { value, lifetimeMs: Date.parse(read('Expiration')) - serverTimeOf(response) }
}
