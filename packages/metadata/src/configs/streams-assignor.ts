export const STREAMS_ASSIGNOR_KEY = 'streams.assignor.name'

/** Kafka's only built-in task assignor. Any other in `group.streams.assignors` is a Java class, which Samsa cannot load. */
export const STREAMS_ASSIGNOR = 'sticky'
