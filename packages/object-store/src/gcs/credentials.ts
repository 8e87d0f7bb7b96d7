/** Chooses among Google's credential files and application default credentials. Choosing contacts nothing. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { tryParseObject } from '@samsa/base'
import type { Environment } from '@samsa/base/node'
import type { GoogleCredentials } from '../config/backends.ts'
import {
  cacheSession,
  chooseMetadataUrl,
  readSecretFile,
  rejectCredentials,
  requireUrl,
  type Session,
  type Supplier,
} from '../http/credentials.ts'
import { useLibrary } from '../libraries/call-library.ts'

const FILE_VARIABLE = 'GOOGLE_APPLICATION_CREDENTIALS'
const PATH_KEY = 'rsm.config.storage.gcs.credentials.path'
const ADVICE = `No credentials for Google Cloud Storage. Set ${FILE_VARIABLE} or ${PATH_KEY}, or attach a service account.`

/** Supplies access tokens. The token of anonymous requests is empty. */
export function findGoogleTokens(
  credentials: GoogleCredentials,
  env: Environment,
): Supplier<string> {
  const fromFile = (path: string, setting: string): Supplier<string> =>
    cacheSession(async () => requestToken(await readSecretFile(path, setting), env))
  if (credentials.kind === 'anonymous') return () => Promise.resolve('')
  if (credentials.kind === 'json') return cacheSession(() => requestToken(credentials.text, env))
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
  const request = useLibrary('google', { ...env, GCE_METADATA_IP: base }, ADVICE)
  return cacheSession(() => request({ kind: 'metadata' }))
}

async function requestToken(text: string, env: Environment): Promise<Session<string>> {
  const json =
    tryParseObject(text) ?? rejectCredentials('The Google credentials are not a JSON object.')
  if (json['type'] !== undefined) return useLibrary('google', env)({ kind: 'file', json })
  // Aiven's plug-in also takes a file with only a token, which another program keeps fresh.
  const value = json['access_token']
  if (typeof value === 'string' && value !== '') return { value }
  return rejectCredentials('The Google credentials have no type and no access_token.')
}
