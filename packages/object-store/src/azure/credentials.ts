/** The parts of Azure's `DefaultAzureCredential` that servers use. Finding credentials contacts nothing. */
import { buildUrl } from '../http/client.ts'
import {
  buildFormPost,
  cacheSession,
  callTokenService,
  chooseMetadataUrl,
  createLastResort,
  readAccessToken,
  readSecretFile,
  rejectCredentials,
  requireUrl,
  type Supplier,
} from '../http/credentials.ts'
import type { Environment } from '../http/proxy.ts'

const RESOURCE = 'https://storage.azure.com'
const ADVICE =
  'No credentials for Azure Blob Storage. Set AZURE_STORAGE_KEY or rsm.config.storage.azure.account.key, or assign an identity.'

/** Supplies access tokens of Microsoft Entra ID. */
export function findAzureTokens(env: Environment): Supplier<string> {
  const { AZURE_CLIENT_SECRET: secret, AZURE_FEDERATED_TOKEN_FILE: path } = env
  if (isAllowed('EnvironmentCredential', env)) {
    if (secret) return useApplication(env, () => Promise.resolve({ client_secret: secret }))
    if (env['AZURE_CLIENT_CERTIFICATE_PATH'])
      rejectCredentials(
        'AZURE_CLIENT_CERTIFICATE_PATH is not supported. Use a client secret, workload identity or a managed identity.',
      )
  }
  if (!path || !isAllowed('WorkloadIdentityCredential', env)) return useManagedIdentity(env)
  return useApplication(env, async () => ({
    client_assertion_type: 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer',
    client_assertion: await readSecretFile(path, 'AZURE_FEDERATED_TOKEN_FILE'),
  }))
}

/** `AZURE_TOKEN_CREDENTIALS` narrows the chain to one credential. Its value `prod` stands for all that Samsa has. */
function isAllowed(credential: string, env: Environment): boolean {
  const chosen = env['AZURE_TOKEN_CREDENTIALS']?.trim().toLowerCase() || 'prod'
  return chosen === 'prod' || chosen === credential.toLowerCase()
}

function useApplication(
  env: Environment,
  readProof: () => Promise<Record<string, string>>,
): Supplier<string> {
  const { AZURE_TENANT_ID: tenant, AZURE_CLIENT_ID: client } = env
  if (!tenant || !client)
    rejectCredentials(
      "Azure's client secret and workload identity need AZURE_TENANT_ID and AZURE_CLIENT_ID.",
    )
  const host = env['AZURE_AUTHORITY_HOST'] || 'login.microsoftonline.com'
  const authority = requireUrl(
    host.includes('://') ? host : `https://${host}`,
    'AZURE_AUTHORITY_HOST',
  )
  return cacheSession(async () => {
    const post = buildFormPost(buildUrl(authority, `${tenant}/oauth2/v2.0/token`), {
      grant_type: 'client_credentials',
      client_id: client,
      scope: `${RESOURCE}/.default`,
      ...(await readProof()),
    })
    return readAccessToken(await callTokenService(env, () => post))
  })
}

/** App Service and Container Apps name their own endpoint. Virtual machines and AKS have the metadata service. */
function useManagedIdentity(env: Environment): Supplier<string> {
  const secret = env['IDENTITY_ENDPOINT'] && env['IDENTITY_HEADER']
  const variable = secret ? 'IDENTITY_ENDPOINT' : 'AZURE_POD_IDENTITY_AUTHORITY_HOST'
  const base = chooseMetadataUrl(env, (one) => !isAllowed('ManagedIdentityCredential', one), {
    configured: env[variable],
    usual: 'http://169.254.169.254',
  })
  if (base === undefined) rejectCredentials(ADVICE)
  const url = buildUrl(
    requireUrl(base, variable),
    secret ? undefined : 'metadata/identity/oauth2/token',
    {
      'api-version': secret ? '2019-08-01' : '2018-02-01',
      resource: RESOURCE,
      client_id: env['AZURE_CLIENT_ID'] || undefined,
    },
  )
  const headers = secret ? { 'x-identity-header': secret } : { metadata: 'true' }
  const call = createLastResort(ADVICE)
  return cacheSession(async () =>
    readAccessToken(await call({ method: 'GET', url, headers, secrets: [secret] })),
  )
}
