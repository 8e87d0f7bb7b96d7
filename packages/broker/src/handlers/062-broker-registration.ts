import { respondWith } from '@samsa/base'
import { mapAdmission } from '@samsa/coordinator'
import {
  brokerRegistrationApi,
  type BrokerRegistrationRequest,
  brokerRegistrationResponse,
  type BrokerRegistrationResponse,
  ErrorCode,
} from '@samsa/protocol'
import { brokerRegistration, rejectedRegistration } from '@samsa/metadata'
import type { ControllerHandler } from './services.ts'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'

/**
 * BrokerRegistration, v0-4 (KIP-631). Sent when a broker starts or its registration changes. The response has no
 * error message field, so the controller logs why it rejects a registration.
 */
export const brokerRegistrationHandler: ControllerHandler<
  BrokerRegistrationRequest,
  BrokerRegistrationResponse
> = {
  api: brokerRegistrationApi,
  versions: [0, 4],

  admit(request, context) {
    const { clusterId, config, controller, logger } = context.services
    const forbidden = checkClusterAccess(context, 'clusterAction')
    if (forbidden !== null) {
      return respondWith(brokerRegistrationResponse({ errorCode: forbidden.errorCode }))
    }
    const toleratesFeatures = config.flag('samsa.features.tolerate')
    const decided = controller.submit(
      brokerRegistration({ request, clusterId, toleratesFeatures }),
      (errorCode) => rejectedRegistration({ errorCode, message: null }),
    )
    return mapAdmission(decided, ({ brokerEpoch, apiError }) => {
      if (apiError === null) return brokerRegistrationResponse({ brokerEpoch })
      const { errorCode, message: errorMessage } = apiError
      const fields = { brokerId: request.brokerId, errorCode, errorMessage }
      // A duplicate registration is usually a restarted broker, which retries until its old session expires.
      const level = errorCode === ErrorCode.DUPLICATE_BROKER_REGISTRATION ? 'debug' : 'warn'
      if (errorMessage !== null) logger.log(level, 'rejected broker registration', fields)
      return brokerRegistrationResponse({ errorCode })
    })
  },
}
