import { respondWith } from '@samsa/base'
import {
  ErrorCode,
  streamsGroupTopologyDescriptionUpdateApi,
  type StreamsGroupTopologyDescriptionUpdateRequest,
  type StreamsGroupTopologyDescriptionUpdateResponse,
  streamsGroupTopologyDescriptionUpdateResponse,
} from '@samsa/protocol'
import { groupResource } from '../security/authorizer.ts'
import type { NodeHandler } from './services.ts'

/**
 * StreamsGroupTopologyDescriptionUpdate, v0 (KIP-1331). Apache Kafka stores descriptions only in a Java plugin, and has
 * none by default. Samsa responds as a broker without one, and its heartbeat responses never ask for this request.
 */
export const streamsGroupTopologyDescriptionUpdateHandler: NodeHandler<
  StreamsGroupTopologyDescriptionUpdateRequest,
  StreamsGroupTopologyDescriptionUpdateResponse
> = {
  api: streamsGroupTopologyDescriptionUpdateApi,
  versions: [0, 0],

  admit({ groupId }, context) {
    const fail = (errorCode: number, errorMessage: string | null = null) =>
      respondWith(streamsGroupTopologyDescriptionUpdateResponse({ errorCode, errorMessage }))
    const reason = context.services.groups.whyStreamsProtocolIsDisabled()
    if (reason !== undefined) return fail(ErrorCode.UNSUPPORTED_VERSION, reason)
    if (!context.may('read', groupResource(groupId)))
      return fail(ErrorCode.GROUP_AUTHORIZATION_FAILED)
    const message = 'The broker has no streams group topology description plugin configured.'
    return fail(ErrorCode.UNSUPPORTED_VERSION, message)
  },
}
