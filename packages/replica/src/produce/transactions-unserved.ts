import { ErrorCode } from '@samsa/protocol'

/**
 * The error for transactional requests until transactions are supported. It is the only one that the Java client,
 * librdkafka and franz-go all treat as fatal immediately, instead of retrying (as on coordinator errors) or
 * treating the broker as broken.
 */
export const TRANSACTIONS_UNSERVED: number = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
