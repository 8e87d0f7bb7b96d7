/** Chooses among the credentials of `DefaultAzureCredential` that servers use. Choosing contacts nothing. */
import type { Environment } from '@samsa/base/node'
import {
  cacheSession,
  chooseMetadataUrl,
  rejectCredentials,
  requireUrl,
  type Supplier,
} from '../http/credentials.ts'
import { useLibrary } from '../libraries/call-library.ts'
import type { AzureSource } from '../libraries/messages.ts'

const ADVICE =
  'No credentials for Azure Blob Storage. Set AZURE_STORAGE_KEY or rsm.config.storage.azure.account.key, or assign an identity.'

/** Supplies access tokens of Microsoft Entra ID. */
export function findAzureTokens(env: Environment): Supplier<string> {
  const hasSecret = env['AZURE_CLIENT_SECRET'] || env['AZURE_CLIENT_CERTIFICATE_PATH']
  if (hasSecret && isAllowed('EnvironmentCredential', env))
    return useApplication('EnvironmentCredential', env)
  if (env['AZURE_FEDERATED_TOKEN_FILE'] && isAllowed('WorkloadIdentityCredential', env))
    return useApplication('WorkloadIdentityCredential', env)
  return useManagedIdentity(env)
}

/** `AZURE_TOKEN_CREDENTIALS` narrows the chain to one credential. Its value `prod` stands for all that Samsa has. */
function isAllowed(credential: AzureSource, env: Environment): boolean {
  const chosen = env['AZURE_TOKEN_CREDENTIALS']?.trim().toLowerCase() || 'prod'
  return chosen === 'prod' || chosen === credential.toLowerCase()
}

function useApplication(source: AzureSource, env: Environment): Supplier<string> {
  if (!env['AZURE_TENANT_ID'] || !env['AZURE_CLIENT_ID'])
    rejectCredentials(
      "Azure's client secret, certificate and workload identity need AZURE_TENANT_ID and AZURE_CLIENT_ID.",
    )
  const request = useLibrary('azure', env)
  return cacheSession(() => request(source))
}

/** App Service and Container Apps name their own endpoint. Virtual machines and AKS have the metadata service. */
function useManagedIdentity(env: Environment): Supplier<string> {
  const isAppService = env['IDENTITY_ENDPOINT'] && env['IDENTITY_HEADER']
  const variable = isAppService ? 'IDENTITY_ENDPOINT' : 'AZURE_POD_IDENTITY_AUTHORITY_HOST'
  const base = chooseMetadataUrl(env, (one) => !isAllowed('ManagedIdentityCredential', one), {
    configured: env[variable],
    usual: 'http://169.254.169.254',
  })
  if (base === undefined) rejectCredentials(ADVICE)
  const request = useLibrary('azure', { ...env, [variable]: requireUrl(base, variable) }, ADVICE)
  return cacheSession(() => request('ManagedIdentityCredential'))
}
