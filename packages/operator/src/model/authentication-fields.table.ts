/** The support table for the `authentication` of a listener. */
import { OAUTH_ADVICE } from './custom-authentication.ts'
import {
  all,
  exceptValues,
  type FieldSupport,
  forType,
  refused,
  section,
  warned,
} from './field-support.ts'

const oauth = refused(`needs Strimzi's Java classes: ${OAUTH_ADVICE}`)

export const authentication: FieldSupport = section({
  type: exceptValues({ oauth }),
  ...all('sasl listenerConfig', forType('custom')),
  secrets: warned('mount them with template.pod.volumes'),
  ...all(
    `accessTokenIsJwt checkAccessTokenType checkAudience checkIssuer clientAudience clientGrantType clientId
    clientScope clientSecret connectTimeoutSeconds customClaimCheck disableTlsHostnameVerification enableECDSA
    enableMetrics enableOauthBearer enablePlain failFast fallbackUserNameClaim fallbackUserNamePrefix groupsClaim
    groupsClaimDelimiter httpRetries httpRetryPauseMs includeAcceptHeader introspectionEndpointUri jwksEndpointUri
    jwksExpirySeconds jwksIgnoreKeyUse jwksMinRefreshPauseSeconds jwksRefreshSeconds
    maxSecondsWithoutReauthentication readTimeoutSeconds serverBearerTokenLocation tlsTrustedCertificates
    tokenEndpointUri userInfoEndpointUri userNameClaim userNamePrefix validIssuerUri validTokenType`,
    forType('oauth', oauth),
  ),
})
