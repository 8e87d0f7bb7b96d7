import { respondWith } from '@samsa/base'
import { alterClientQuotas, alterClientQuotasErrorResponse } from '@samsa/metadata'
import {
  alterClientQuotasApi,
  type AlterClientQuotasRequest,
  type AlterClientQuotasResponse,
  ErrorCode,
} from '@samsa/protocol'
import { CLUSTER } from '../security/authorizer.ts'
import type { SharedHandler } from './services.ts'

/** AlterClientQuotas, v0-1 (KIP-546). The controller handles each entity separately. */
export const alterClientQuotasHandler: SharedHandler<
  AlterClientQuotasRequest,
  AlterClientQuotasResponse
> = {
  api: alterClientQuotasApi,
  versions: [0, 1],
  isForController: () => true,

  admit(request, context) {
    if (!context.may('alterConfigs', CLUSTER)) {
      return respondWith(
        alterClientQuotasErrorResponse(request, ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
      )
    }
    return context.services.controller.submit(alterClientQuotas(request), (errorCode) =>
      alterClientQuotasErrorResponse(request, errorCode),
    )
  },
}
