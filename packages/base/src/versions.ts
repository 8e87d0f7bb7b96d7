/** Samsa's own version. Every package.json of the workspace has the same one. */
export const SAMSA_VERSION = '0.4.0'

/** The Apache Kafka release whose protocol, file formats and behaviour Samsa follows. */
export const KAFKA_VERSION = '4.4.0'

/** The names of the `metadata.version` levels that Samsa supports, from level 7 on. */
export const METADATA_VERSION_NAMES: readonly string[] =
  `3.3-IV3 3.4-IV0 3.5-IV0 3.5-IV1 3.5-IV2 3.6-IV0 3.6-IV1 3.6-IV2 3.7-IV0 3.7-IV1 3.7-IV2 3.7-IV3
3.7-IV4 3.8-IV0 3.9-IV0 4.0-IV0 4.0-IV1 4.0-IV2 4.0-IV3 4.1-IV0 4.1-IV1 4.2-IV0 4.2-IV1 4.3-IV0
4.4-IV0 4.4-IV1 4.4-IV2`.split(/\s+/)
