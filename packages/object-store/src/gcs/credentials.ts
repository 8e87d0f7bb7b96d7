/** Google's credential files and application default credentials. Finding them contacts nothing. */
import { sign } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isObject, tryParseObject } from '@samsa/base'
import type { GoogleCredentials } from '../config/backends.ts'
import {
  buildFormPost,
  cacheSession,
  callMetadataService,
  callTokenService,
  chooseMetadataUrl,
  createLastResort,
  readAccessToken,
  readSecretFile,
  rejectCredentials,
  requireSuccess,
  requireUrl,
  type Session,
  type Supplier,
} from '../http/credentials.ts'
import type { Environment } from '../http/proxy.ts'

type Json = Readonly<Record<string, unknown>>

const SCOPE = 'https://www.googleapis.com/auth/cloud-platform'
const TOKEN_URL = 'https://oauth2.googleapis.com/token'
const ASSERTION_SECONDS = 3600
const FILE_VARIABLE = 'GOOGLE_APPLICATION_CREDENTIALS'
const PATH_KEY = 'rsm.config.storage.gcs.credentials.path'
const IMPERSONATION_URL = 'service_account_impersonation_url'
const ADVICE = `No credentials for Google Cloud Storage. Set ${FILE_VARIABLE} or ${PATH_KEY}, or attach a service account.`

/** Supplies access tokens. The token of anonymous requests is empty. */
export function findGoogleTokens(
  credentials: GoogleCredentials,
  env: Environment,
): Supplier<string> {
  const fromFile = (path: string, setting: string): Supplier<string> =>
    cacheSession(async () => requestToken(tryParseObject(await readSecretFile(path, setting)), env))
  if (credentials.kind === 'anonymous') return () => Promise.resolve('')
  if (credentials.kind === 'json')
    return cacheSession(() => requestToken(tryParseObject(credentials.text), env))
  if (credentials.kind === 'file') return fromFile(credentials.path, PATH_KEY)
  if (env[FILE_VARIABLE]) return fromFile(env[FILE_VARIABLE], FILE_VARIABLE)
  const settings = env['APPDATA'] || (env['HOME'] && join(env['HOME'], '.config'))
  const gcloud = env['CLOUDSDK_CONFIG'] || (settings && join(settings, 'gcloud'))
  const path = gcloud && join(gcloud, 'application_default_credentials.json')
  return path && existsSync(path) ? fromFile(path, 'gcloud') : useMetadataServer(env)
}

/** Compute Engine, Cloud Run and GKE's workload identity. */
function useMetadataServer(env: Environment): Supplier<string> {
  const host = chooseMetadataUrl(
    env,
    (one) =>
      one['NO_GCE_CHECK']?.toLowerCase() === 'true' || one['METADATA_SERVER_DETECTION'] === 'none',
    {
      configured: env['GCE_METADATA_HOST'] || env['GCE_METADATA_IP'],
      usual: 'metadata.google.internal',
    },
  )
  if (host === undefined) rejectCredentials(ADVICE)
  const base = requireUrl(host.includes('://') ? host : `http://${host}`, 'GCE_METADATA_HOST')
  const url = `${base}/computeMetadata/v1/instance/service-accounts/default/token`
  const call = createLastResort(ADVICE)
  return cacheSession(async () =>
    readAccessToken(await call({ method: 'GET', url, headers: { 'metadata-flavor': 'Google' } })),
  )
}

async function requestToken(file: unknown, env: Environment): Promise<Session<string>> {
  if (!isObject(file)) rejectCredentials('The Google credentials are not a JSON object.')
  const post = async (url: string, build: (timeMs: number) => Record<string, string>) =>
    readAccessToken(await callTokenService(env, (timeMs) => buildFormPost(url, build(timeMs))))
  const tokenUrl = 'token_uri' in file ? urlOf(file, 'token_uri') : TOKEN_URL
  switch (file['type']) {
    // Aiven's plug-in also takes a file with only a token, which another program keeps fresh.
    case undefined:
      return { value: textOf(file, 'access_token') }
    case 'service_account':
      return post(tokenUrl, (timeMs) => ({
        grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer',
        assertion: signAssertion(file, timeMs),
      }))
    case 'authorized_user':
      return post(tokenUrl, () => ({
        grant_type: 'refresh_token',
        client_id: textOf(file, 'client_id'),
        client_secret: textOf(file, 'client_secret'),
        refresh_token: textOf(file, 'refresh_token'),
      }))
    case 'external_account': {
      const subjectToken = await readSubjectToken(file['credential_source'], env)
      const session = await post(urlOf(file, 'token_url'), () => ({
        grant_type: 'urn:ietf:params:oauth:grant-type:token-exchange',
        audience: textOf(file, 'audience'),
        scope: SCOPE,
        requested_token_type: 'urn:ietf:params:oauth:token-type:access_token',
        subject_token_type: textOf(file, 'subject_token_type'),
        subject_token: subjectToken,
      }))
      return IMPERSONATION_URL in file ? impersonate(file, session.value, env) : session
    }
    case 'impersonated_service_account':
      return impersonate(file, (await requestToken(file['source_credentials'], env)).value, env)
    default:
      return rejectCredentials(
        'The type of the Google credentials must be service_account, authorized_user, external_account or impersonated_service_account.',
      )
  }
}

/** A JWT as in RFC 7523. Its audience is Google's public URL even if `token_uri` is a private one. */
function signAssertion(file: Json, timeMs: number): string {
  const iat = Math.floor(timeMs / 1000)
  const text = [
    { alg: 'RS256', typ: 'JWT', kid: file['private_key_id'] },
    {
      iss: textOf(file, 'client_email'),
      scope: SCOPE,
      aud: TOKEN_URL,
      iat,
      exp: iat + ASSERTION_SECONDS,
    },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  const key = textOf(file, 'private_key')
  try {
    return `${text}.${sign('sha256', Buffer.from(text), key).toString('base64url')}`
  } catch {
    return rejectCredentials(
      'The private_key of the Google credentials is not an RSA key in PEM format.',
    )
  }
}

/** Reads the token of another identity provider, for workload identity federation. */
async function readSubjectToken(source: unknown, env: Environment): Promise<string> {
  if (!isObject(source) || 'environment_id' in source || !('file' in source || 'url' in source))
    rejectCredentials(
      'The credential_source of the Google credentials must be a file or a URL with a token. AWS, programs and certificates are not supported.',
    )
  const text =
    'file' in source
      ? await readSecretFile(textOf(source, 'file'), 'credential_source')
      : await fetchSubjectToken(source, env)
  const { format } = source
  if (!isObject(format) || format['type'] !== 'json') return text
  return textOf(tryParseObject(text) ?? {}, textOf(format, 'subject_token_field_name'))
}

async function fetchSubjectToken(source: Json, env: Environment): Promise<string> {
  const headers = (source['headers'] ?? {}) as Record<string, string>
  const request = {
    method: 'GET',
    url: urlOf(source, 'url'),
    headers,
    secrets: Object.values(headers),
  }
  const isLocal = request.url.startsWith('http:')
  return requireSuccess(
    await (isLocal ? callMetadataService(request) : callTokenService(env, () => request)),
  )
}

async function impersonate(file: Json, token: string, env: Environment): Promise<Session<string>> {
  const request = {
    method: 'POST',
    url: urlOf(file, IMPERSONATION_URL),
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ scope: [SCOPE], delegates: file['delegates'] }),
    secrets: [token],
  }
  return readAccessToken(await callTokenService(env, () => request))
}

function textOf(json: Json, name: string): string {
  const value = json[name]
  return typeof value === 'string' && value !== ''
    ? value
    : rejectCredentials(`The Google credentials have no ${name}.`)
}

function urlOf(json: Json, name: string): string {
  requireUrl(textOf(json, name), `The ${name} of the Google credentials`)
  return textOf(json, name)
}
