/**
 * Keeps the default chains of credentials, in tests and their child processes, from finding the developer's own or
 * contacting a metadata service. A proxy remains for the package managers, but not for the tests' servers on loopback.
 */
import { devNull } from 'node:os'

const CLOUD_VARIABLE =
  /^(AWS_|AZURE_|GOOGLE_|GCE_|CLOUDSDK_|IDENTITY_(ENDPOINT|HEADER)$|STORAGE_EMULATOR_HOST$)/

const { env } = process
for (const name of Object.keys(env)) if (CLOUD_VARIABLE.test(name)) delete env[name]
const listed = (env['no_proxy'] || env['NO_PROXY'])?.split(',') ?? []
const direct = listed.includes('*')
  ? '*'
  : [...new Set([...listed, 'localhost', '127.0.0.1'])].join(',')
Object.assign(env, {
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_CONFIG_FILE: devNull,
  AWS_SHARED_CREDENTIALS_FILE: devNull,
  NO_GCE_CHECK: 'true',
  CLOUDSDK_CONFIG: devNull,
  AZURE_TOKEN_CREDENTIALS: 'EnvironmentCredential',
  NO_PROXY: direct,
  no_proxy: direct,
})
