import { fetchHttps, readSmallFile, sendHttp } from '@samsa/base/node'
import type { CredentialAccess } from '../properties/client-options.ts'

/** Reads key stores and token files from the real disk, and OAuth tokens and AWS credentials from the real network. */
export const nodeCredentialAccess: CredentialAccess = {
  readFile: readSmallFile,
  oauth: { fetchHttp: sendHttp, fetchHttps, readFile: readSmallFile },
  async openAwsIdentity(options) {
    const { openAwsIdentity } = await import('@samsa/object-store/aws-identity')
    return openAwsIdentity(options, process.env)
  },
}
