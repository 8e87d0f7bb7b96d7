import { SAMSA_VERSION } from '@samsa/base'
import {
  apiVersionsApi,
  type ApiVersionsRequest,
  apiVersionsRequest,
  type ApiVersionsResponse,
} from '@samsa/protocol'
import type * as core from '../core/index.ts'
import { raftErrorOf } from './errors.ts'
import type { OutboundApi } from './wire-api.ts'

/**
 * The first ApiVersions version whose response lists features with a minimum level of 0, such as `kraft.version`
 * (KAFKA-17011).
 */
const FEATURES_VERSION = 4
const KRAFT_VERSION = 'kraft.version'

/**
 * Encodes the ApiVersions requests that the Raft layer sends. Incoming ones go to the node's ordinary request
 * handler instead.
 */
export const apiVersionsWire: OutboundApi<
  core.ApiVersionsRequest,
  core.ApiVersionsResponse,
  ApiVersionsRequest,
  ApiVersionsResponse
> = {
  api: apiVersionsApi,

  versionMin: () => FEATURES_VERSION,

  writeRequest: () =>
    apiVersionsRequest({ clientSoftwareName: 'samsa', clientSoftwareVersion: SAMSA_VERSION }),

  readResponse({ errorCode, supportedFeatures }) {
    const feature = supportedFeatures.find(({ name }) => name === KRAFT_VERSION)
    return {
      api: 'ApiVersions',
      error: raftErrorOf(errorCode),
      // A node that does not list `kraft.version` supports only version 0, with static voters.
      kraftVersionMin: feature?.minVersion ?? 0,
      kraftVersionMax: feature?.maxVersion ?? 0,
    }
  },
}
