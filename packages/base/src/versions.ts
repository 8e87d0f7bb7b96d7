/** Samsa's own version. Every package.json of the workspace has the same one. */
export const SAMSA_VERSION = '0.2.0'

/** The Apache Kafka release whose protocol, file formats and behaviour Samsa follows. */
export const KAFKA_VERSION = '4.4.0'
