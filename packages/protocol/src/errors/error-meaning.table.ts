import type { ErrorName } from './error-code.ts'

/** Description and retry behaviour of an error code. */
export interface ErrorMeaning {
  /** Whether the same request may succeed later. */
  readonly isRetriable: boolean
  /** Whether the client should refresh its metadata before it tries again. */
  readonly refreshesMetadata: boolean
  readonly meaning: string
}

const final = (meaning: string): ErrorMeaning => ({
  isRetriable: false,
  refreshesMetadata: false,
  meaning,
})
const retry = (meaning: string): ErrorMeaning => ({
  isRetriable: true,
  refreshesMetadata: false,
  meaning,
})
const refresh = (meaning: string): ErrorMeaning => ({
  isRetriable: true,
  refreshesMetadata: true,
  meaning,
})

/** Description of every error code. The retriable flags match Kafka's Java client. */
export const errorMeanings: Readonly<Record<ErrorName, ErrorMeaning>> = {
  UNKNOWN_SERVER_ERROR: final('The server hit an unexpected error; see its log for details.'),
  NONE: final('Success.'),
  OFFSET_OUT_OF_RANGE: final(
    'The offset is below the log start offset or beyond the log end offset.',
  ),
  CORRUPT_MESSAGE: retry('The batch failed its CRC check, is truncated or is malformed.'),
  UNKNOWN_TOPIC_OR_PARTITION: refresh(
    'This node does not host the partition, or no such topic exists.',
  ),
  INVALID_FETCH_SIZE: final('The size limits of the fetch are invalid.'),
  LEADER_NOT_AVAILABLE: refresh(
    'The partition currently has no leader: an election is in progress.',
  ),
  NOT_LEADER_OR_FOLLOWER: refresh(
    "This node is not the partition's leader or, for a read, not one of its replicas.",
  ),
  REQUEST_TIMED_OUT: retry('The request did not complete within its timeout.'),
  BROKER_NOT_AVAILABLE: final('The requested broker is not registered or is offline.'),
  REPLICA_NOT_AVAILABLE: refresh('The replica is not on this node or cannot be read now.'),
  MESSAGE_TOO_LARGE: final("A batch is larger than the topic's max.message.bytes."),
  STALE_CONTROLLER_EPOCH: final('The request came from a controller that has been replaced.'),
  OFFSET_METADATA_TOO_LARGE: final(
    'The metadata of the committed offset is longer than offset.metadata.max.bytes.',
  ),
  NETWORK_EXCEPTION: refresh('The connection was lost before a response arrived.'),
  COORDINATOR_LOAD_IN_PROGRESS: retry(
    'The coordinator is still loading its state from the internal topic.',
  ),
  COORDINATOR_NOT_AVAILABLE: refresh(
    'The coordinator is unknown, or its internal topic cannot be written now.',
  ),
  NOT_COORDINATOR: refresh('This broker is not the coordinator for the group or transactional id.'),
  INVALID_TOPIC_EXCEPTION: final(
    'The topic name is invalid, or clients may not write to this topic.',
  ),
  RECORD_LIST_TOO_LARGE: final('The batches of one partition together exceed the segment size.'),
  NOT_ENOUGH_REPLICAS: retry(
    'Fewer replicas are in sync than min.insync.replicas requires: nothing was written.',
  ),
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: retry(
    'The records were written, but the ISR has since shrunk below min.insync.replicas.',
  ),
  INVALID_REQUIRED_ACKS: final('acks must be -1, 0 or 1.'),
  ILLEGAL_GENERATION: final("The member's generation id is not the group's current generation."),
  INCONSISTENT_GROUP_PROTOCOL: final(
    "The member's protocol type or assignors are incompatible with the group's.",
  ),
  INVALID_GROUP_ID: final('The group id is empty or invalid.'),
  UNKNOWN_MEMBER_ID: final('The group has no member with this id: rejoin the group.'),
  INVALID_SESSION_TIMEOUT: final(
    'The session timeout is not between group.min.session.timeout.ms and group.max.session.timeout.ms.',
  ),
  REBALANCE_IN_PROGRESS: final('The group is rebalancing: rejoin the group.'),
  INVALID_COMMIT_OFFSET_SIZE: final(
    'The offset commit is too large for one batch of the offsets topic.',
  ),
  TOPIC_AUTHORIZATION_FAILED: final(
    'The principal is not authorized for this operation on the topic.',
  ),
  GROUP_AUTHORIZATION_FAILED: final(
    'The principal is not authorized for this operation on the group.',
  ),
  CLUSTER_AUTHORIZATION_FAILED: final(
    'The principal is not authorized for this operation on the cluster.',
  ),
  INVALID_TIMESTAMP: final(
    "A record's timestamp differs from the broker's clock by more than the topic allows.",
  ),
  UNSUPPORTED_SASL_MECHANISM: final('The listener does not support this SASL mechanism.'),
  ILLEGAL_SASL_STATE: final('The request is not valid at the current step of the SASL exchange.'),
  UNSUPPORTED_VERSION: final(
    'This node does not support the API, its version or one of its fields.',
  ),
  TOPIC_ALREADY_EXISTS: final('A topic with this name already exists.'),
  INVALID_PARTITIONS: final(
    'The number of partitions must be positive and greater than the current number.',
  ),
  INVALID_REPLICATION_FACTOR: final(
    'The replication factor must be positive and at most the number of available brokers.',
  ),
  INVALID_REPLICA_ASSIGNMENT: final(
    'The replica assignment has unknown or duplicate brokers, or skips partition numbers.',
  ),
  INVALID_CONFIG: final('A configuration key or value is invalid.'),
  NOT_CONTROLLER: retry('The node is not the active controller.'),
  INVALID_REQUEST: final('The request is inconsistent or violates a rule of its API.'),
  UNSUPPORTED_FOR_MESSAGE_FORMAT: final(
    'The format of the stored records does not support this request.',
  ),
  POLICY_VIOLATION: final('A policy configured on the cluster forbids this request.'),
  OUT_OF_ORDER_SEQUENCE_NUMBER: final(
    "The producer's sequence number does not follow the previous one: a batch is missing.",
  ),
  DUPLICATE_SEQUENCE_NUMBER: final(
    'The batch is a duplicate, but too old for the broker to know its offset.',
  ),
  INVALID_PRODUCER_EPOCH: final('The producer epoch is older than the current one.'),
  INVALID_TXN_STATE: final("The operation is not allowed in the transaction's current state."),
  INVALID_PRODUCER_ID_MAPPING: final(
    'The transactional id is now mapped to a different producer id.',
  ),
  INVALID_TRANSACTION_TIMEOUT: final(
    'The transaction timeout is above transaction.max.timeout.ms.',
  ),
  CONCURRENT_TRANSACTIONS: retry(
    'An earlier operation for this transactional id is still in progress.',
  ),
  TRANSACTION_COORDINATOR_FENCED: final('The coordinator that sent the markers has been replaced.'),
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: final(
    'The principal is not authorized for this operation on the transactional id.',
  ),
  SECURITY_DISABLED: final('No authorizer is configured, so ACLs cannot be managed.'),
  OPERATION_NOT_ATTEMPTED: final(
    'The operation was skipped because another part of the same request failed.',
  ),
  KAFKA_STORAGE_ERROR: refresh('Reading from or writing to the log directory failed.'),
  LOG_DIR_NOT_FOUND: final('The broker has no such log directory.'),
  SASL_AUTHENTICATION_FAILED: final('Authentication failed: the credentials were rejected.'),
  UNKNOWN_PRODUCER_ID: final('The log no longer has any state for this producer id.'),
  REASSIGNMENT_IN_PROGRESS: final(
    'The partition is being reassigned: wait for the reassignment or cancel it first.',
  ),
  DELEGATION_TOKEN_AUTH_DISABLED: final('Delegation tokens are not enabled in this cluster.'),
  DELEGATION_TOKEN_NOT_FOUND: final('The delegation token does not exist.'),
  DELEGATION_TOKEN_OWNER_MISMATCH: final("Only the token's owner or a renewer may do this."),
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: final(
    'Delegation token requests need a connection that is authenticated, and not by a token.',
  ),
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: final(
    'The principal is not authorized for this operation on the delegation token.',
  ),
  DELEGATION_TOKEN_EXPIRED: final('The delegation token has expired.'),
  INVALID_PRINCIPAL_TYPE: final('This principal type cannot own or renew delegation tokens.'),
  NON_EMPTY_GROUP: final('The group still has members.'),
  GROUP_ID_NOT_FOUND: final('The group does not exist.'),
  FETCH_SESSION_ID_NOT_FOUND: retry('The fetch session does not exist: start a new one.'),
  INVALID_FETCH_SESSION_EPOCH: retry(
    'The fetch session epoch does not match: start a new session.',
  ),
  LISTENER_NOT_FOUND: refresh(
    'The partition leader has no listener with the same name as the one that the client connected to.',
  ),
  TOPIC_DELETION_DISABLED: final('Topics cannot be deleted because delete.topic.enable is false.'),
  FENCED_LEADER_EPOCH: refresh("The leader epoch in the request is older than this node's."),
  UNKNOWN_LEADER_EPOCH: retry("The leader epoch in the request is newer than this node's."),
  UNSUPPORTED_COMPRESSION_TYPE: final(
    'The compression codec is unknown, or not allowed in this API version.',
  ),
  STALE_BROKER_EPOCH: final(
    'The broker epoch is stale: the broker has registered again since the request was sent.',
  ),
  OFFSET_NOT_AVAILABLE: retry("The new leader's high watermark has not caught up yet."),
  MEMBER_ID_REQUIRED: final('Rejoin the group with the member id in this response.'),
  PREFERRED_LEADER_NOT_AVAILABLE: refresh('The preferred replica is offline or not in sync.'),
  GROUP_MAX_SIZE_REACHED: final('The group has reached its maximum number of members.'),
  FENCED_INSTANCE_ID: final('Another member took over the same group.instance.id.'),
  ELIGIBLE_LEADERS_NOT_AVAILABLE: refresh('No replica is eligible to become leader.'),
  ELECTION_NOT_NEEDED: refresh(
    'The partition already has the leader that the election would choose.',
  ),
  NO_REASSIGNMENT_IN_PROGRESS: final('There is no reassignment to cancel.'),
  GROUP_SUBSCRIBED_TO_TOPIC: final(
    'The offsets cannot be deleted while a group member subscribes to the topic.',
  ),
  INVALID_RECORD: final(
    'A record or batch was rejected; the record errors in the response may have details.',
  ),
  UNSTABLE_OFFSET_COMMIT: retry(
    'An open transaction has pending offset commits for this partition.',
  ),
  THROTTLING_QUOTA_EXCEEDED: retry('The controller mutation quota is exceeded: retry later.'),
  PRODUCER_FENCED: final('A newer producer with the same transactional id has taken over.'),
  RESOURCE_NOT_FOUND: final('The requested resource does not exist.'),
  DUPLICATE_RESOURCE: final('The resource is listed twice or already exists.'),
  UNACCEPTABLE_CREDENTIAL: final(
    'The credential violates a requirement, such as the iteration count.',
  ),
  INCONSISTENT_VOTER_SET: final("The sender's voter set differs from this node's."),
  INVALID_UPDATE_VERSION: final('The feature cannot be set to this level.'),
  FEATURE_UPDATE_FAILED: final('The features could not be updated.'),
  PRINCIPAL_DESERIALIZATION_FAILURE: final(
    'The principal in a forwarded request cannot be decoded.',
  ),
  SNAPSHOT_NOT_FOUND: final('The snapshot does not exist or was deleted.'),
  POSITION_OUT_OF_RANGE: final('The position is outside the snapshot.'),
  UNKNOWN_TOPIC_ID: refresh('This node knows no topic with this id.'),
  DUPLICATE_BROKER_REGISTRATION: final('Another live broker is registered with this node id.'),
  BROKER_ID_NOT_REGISTERED: final('No broker with this id is registered.'),
  INCONSISTENT_TOPIC_ID: refresh("The topic id in the request differs from the log's."),
  INCONSISTENT_CLUSTER_ID: final('The cluster id in the request does not match this cluster.'),
  TRANSACTIONAL_ID_NOT_FOUND: final('The transactional id does not exist.'),
  FETCH_SESSION_TOPIC_ID_ERROR: retry(
    'The fetch session mixes topic names and topic ids: start a new one.',
  ),
  INELIGIBLE_REPLICA: final(
    'A replica in the proposed ISR is not eligible, for example because it is fenced.',
  ),
  NEW_LEADER_ELECTED: final('The change was applied and the partition now has a new leader.'),
  OFFSET_MOVED_TO_TIERED_STORAGE: final('The offset is only in tiered storage.'),
  FENCED_MEMBER_EPOCH: final(
    'The coordinator fenced the member: release all partitions and rejoin the group.',
  ),
  UNRELEASED_INSTANCE_ID: final('Another live member still uses the same group.instance.id.'),
  UNSUPPORTED_ASSIGNOR: final(
    'The requested assignor is not configured, or the members have none in common.',
  ),
  STALE_MEMBER_EPOCH: final(
    'The member epoch is stale: get the new one from a heartbeat and retry.',
  ),
  MISMATCHED_ENDPOINT_TYPE: final(
    'A request for a broker was sent to a controller, or the reverse.',
  ),
  UNSUPPORTED_ENDPOINT_TYPE: final('This node does not support the endpoint type.'),
  UNKNOWN_CONTROLLER_ID: final('No controller with this id is registered.'),
  UNKNOWN_SUBSCRIPTION_ID: final('The telemetry subscription has changed: request it again.'),
  TELEMETRY_TOO_LARGE: final('The pushed metrics are larger than allowed.'),
  INVALID_REGISTRATION: final("The controller rejected the node's registration."),
  TRANSACTION_ABORTABLE: final(
    'The transaction has failed, but the producer may abort it and continue.',
  ),
  INVALID_RECORD_STATE: final('The records are not in a state that allows this acknowledgement.'),
  SHARE_SESSION_NOT_FOUND: retry('The share session does not exist: start a new one.'),
  INVALID_SHARE_SESSION_EPOCH: retry(
    'The share session epoch does not match: start a new session.',
  ),
  FENCED_STATE_EPOCH: final('The share coordinator has a newer state epoch.'),
  INVALID_VOTER_KEY: final(
    'The voter id and directory id do not match the node that received the request.',
  ),
  DUPLICATE_VOTER: final('The node is already a voter.'),
  VOTER_NOT_FOUND: final('The node is not in the voter set.'),
  INVALID_REGULAR_EXPRESSION: final("The subscription's regular expression cannot be parsed."),
  REBOOTSTRAP_REQUIRED: final(
    'The client should discard its metadata and reconnect to its bootstrap servers.',
  ),
  STREAMS_INVALID_TOPOLOGY: final('The Kafka Streams topology is invalid.'),
  STREAMS_INVALID_TOPOLOGY_EPOCH: final("The topology epoch does not match the group's."),
  STREAMS_TOPOLOGY_FENCED: final('The member runs an older topology than the group.'),
  SHARE_SESSION_LIMIT_REACHED: retry(
    'The broker has reached its maximum number of share sessions.',
  ),
  GROUP_DELETION_FAILED: final(
    'The group was not deleted, because data that belongs to it could not be removed.',
  ),
  STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED: final(
    'The broker could not store the topology description.',
  ),
  CONTROLLER_ID_NOT_REGISTERED: final('No controller is registered with this id.'),
}
