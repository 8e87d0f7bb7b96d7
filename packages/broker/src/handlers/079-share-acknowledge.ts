import { respondWith } from '@samsa/base'
import {
  shareAcknowledgeApi,
  type ShareAcknowledgeRequest,
  type ShareAcknowledgeResponse,
  shareAcknowledgeResponse,
} from '@samsa/protocol'
import { NodeRequester } from '../handler-support/node-requester.ts'
import { checkShareMember } from '../handler-support/share-member.ts'
import type { NodeHandler } from './services.ts'

/**
 * ShareAcknowledge, v1-2 (KIP-932). Accepts, releases or rejects acquired records, or from v2 renews their locks
 * (KIP-1222). The acknowledgements for one partition take effect together or not at all, and the response is sent once
 * the share coordinator has stored them. A partition that is listed several times gets a result for each entry, in
 * order, which `ShareConsumer.reclaim` relies on.
 */
export const shareAcknowledgeHandler: NodeHandler<
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponse
> = {
  api: shareAcknowledgeApi,
  versions: [1, 2],

  admit(request, context) {
    const member = checkShareMember(request, context)
    if ('errorCode' in member) return respondWith(shareAcknowledgeResponse(member))
    const { shares } = context.services
    return respondWith(shares.acknowledge(member, request, new NodeRequester(context)))
  },
}
