/** One code's row of `docs/errors.md`. */
export interface ErrorExplanation {
  readonly meaning: string
  readonly remedy: string
}

/**
 * Every code that an error of ours carries, in all packages. Codes are stable: logs are searched for
 * them. The tidy check keeps this table, the sources and `docs/errors.md` equal.
 */
export const errorCodes: Readonly<Record<string, ErrorExplanation>> = {
  ASSERTION: {
    meaning: 'A promise that the code makes to itself did not hold: a bug in Samsa.',
    remedy: 'Report it with the log. The partition or node it happened in has stopped; restart it.',
  },

  CLIENT_AUTHENTICATION_FAILED: {
    meaning: 'The SASL login or the TLS handshake with a broker failed.',
    remedy:
      "Check security.protocol, the credentials and the truststore; the broker's log says more.",
  },
  CLIENT_BAD_RESPONSE: {
    meaning: 'What a broker sent is not an answer to what was asked.',
    remedy:
      'Check that the address is a Kafka listener without TLS; else report it with the message.',
  },
  CLIENT_CLOSED: {
    meaning: 'The client was closed before it was done.',
    remedy: 'Wait for what is under way before closing, or make a new client.',
  },
  CLIENT_DISCONNECTED: {
    meaning: 'The connection ended before the answer came; the request may have been carried out.',
    remedy: 'Check that the broker runs and listens there, then ask again.',
  },
  CLIENT_NOT_DELIVERED: {
    meaning: 'Some of the records that were sent together were not written; the others are.',
    remedy: 'The error lists them, each with its reason.',
  },
  CLIENT_NO_OFFSET: {
    meaning: "A partition has no committed offset, and offsetReset 'none' forbids to guess one.",
    remedy: "Seek to where reading shall begin, or choose 'earliest' or 'latest'.",
  },
  CLIENT_REFUSED: {
    meaning: 'The broker answered with an error that will not go away by asking again.',
    remedy: 'The message names the error of Kafka: correct the request.',
  },
  CLIENT_TIMED_OUT: {
    meaning: 'No answer came in the time allowed; the request may have been carried out.',
    remedy: 'Check the load of the broker and the network between, or allow more time.',
  },
  CLIENT_UNSUPPORTED: {
    meaning: 'Broker and client have no version of the API in common.',
    remedy: 'Use a broker of Kafka 2.1 or later that serves the API.',
  },
  CLI_FAILED: {
    meaning: 'A command cannot be done: its configuration, a folder or a port does not allow it.',
    remedy: 'The message names what is in the way and what to change.',
  },
  CLI_USAGE: {
    meaning: 'The command line cannot be understood.',
    remedy: 'The message names the word; --help lists what there is.',
  },

  COMPRESSION_CODEC_UNKNOWN: {
    meaning: 'Data names a compression codec that does not exist.',
    remedy: 'Use gzip, snappy, lz4 or zstd, or send uncompressed.',
  },
  COMPRESSION_CORRUPT: {
    meaning: 'Compressed data was cut short or changed.',
    remedy: 'Send it again, compressed anew.',
  },
  COMPRESSION_OUTPUT_TOO_LARGE: {
    meaning: 'Data would decompress to more than is allowed, and was stopped before.',
    remedy: 'Send smaller batches.',
  },

  COMPUTE_CLOSED: {
    meaning: 'Work came for a worker thread while the node was stopping.',
    remedy: 'Nothing: the request was not done and the client asks again elsewhere.',
  },
  COMPUTE_QUEUE_FULL: {
    meaning: 'More batches wait for decompression or cleaning than may queue.',
    remedy: 'Give the node more workers or less compressed load.',
  },
  COMPUTE_WORKER_DIED: {
    meaning: 'A worker thread ended in the middle of a task.',
    remedy: 'Look for the cause just before it in the log; a new thread has been started.',
  },

  CONFIG_CONFLICT: {
    meaning: 'Settings that are fine alone do not fit together.',
    remedy: 'The message names the keys and what they allow each other.',
  },
  CONFIG_INVALID: {
    meaning: 'A setting has a value that its key does not allow.',
    remedy: 'The message says what is allowed.',
  },
  CONFIG_MISSING: {
    meaning: 'A setting without which a node cannot start is not there.',
    remedy: 'Set the key in the file, with -o, or by the environment.',
  },
  CONFIG_SYNTAX: {
    meaning: 'A source of settings cannot be read.',
    remedy: 'Correct the line that the message names.',
  },
  CONFIG_UNSUPPORTED: {
    meaning: 'Kafka knows the setting or the value, this release does not do it.',
    remedy: 'Remove it, or choose a value that the message lists.',
  },
  SASL_LOGIN_FAILED: {
    meaning:
      'A client gave up its login: it got no OAuth token, or the broker did not prove itself.',
    remedy: 'Check the address of the broker, or the OAuth provider that the message names.',
  },
  SECURITY_CONFIG_INVALID: {
    meaning: 'A property of TLS or SASL, or a file that it names, cannot be used.',
    remedy: 'Mend the key that the message names; docs/security.md has working examples.',
  },

  DISK_EXISTS: {
    meaning: 'A file or directory was to be made and is there already.',
    remedy: 'Move it away if it does not belong to Samsa.',
  },
  DISK_FULL: {
    meaning: 'The volume has no room left, or a quota is used up.',
    remedy: 'Make room or lower retention; the partitions of the directory are offline until then.',
  },
  DISK_IO: {
    meaning: 'The operating system could not read or write the file.',
    remedy: 'Check the device and the system log; replace the disk, then restart the node.',
  },
  DISK_LOCKED: {
    meaning: 'Another living process uses the log directory.',
    remedy: 'Stop the other broker, or give this one a directory of its own (log.dirs).',
  },
  DISK_NOT_FOUND: {
    meaning: 'A file or directory is gone.',
    remedy: 'Find out who removed it; restore it, or let the node fetch the partition anew.',
  },
  DISK_PERMISSION: {
    meaning: 'The user that runs the node may not use the file.',
    remedy: 'Give the directory and all in it to that user.',
  },
  DISK_TOO_LARGE: {
    meaning: 'A small file (a checkpoint, meta.properties) is larger than any that is valid.',
    remedy: 'Restore it from a copy, or remove it to start without it.',
  },
  DISK_TOO_MANY_FILES: {
    meaning: 'The process or the system has too many files open.',
    remedy: 'Raise the limit of open files (ulimit -n): a partition needs about ten.',
  },

  FEATURE_LEVEL: {
    meaning: 'The directory was finalized at a feature level that this release has not finished.',
    remedy:
      'Start a release that has it, or set samsa.features.tolerate=true to keep the level without using it.',
  },

  LOG_COPY_FAILED: {
    meaning:
      'A partition cannot be copied to another log directory for now; it serves on where it is.',
    remedy: 'The message says why. Order the partition back to where it lies to give up.',
  },
  LOG_CORRUPT_BATCH: {
    meaning: 'A batch in a segment does not hold what its header says.',
    remedy: 'Fetch the partition again from a copy, or stop the node and run samsa log repair.',
  },
  LOG_DIRECTORIES_LOST: {
    meaning:
      'The log directory of the metadata, or the last one there was, is lost; the node stops.',
    remedy: 'Mend the disk and start the node again.',
  },
  LOG_DIRECTORY_AWAY: {
    meaning: 'A log directory is empty that had data when the node last ran.',
    remedy: 'Mount its disk and start the node again; the message says how to give up what it had.',
  },
  LOG_DIRECTORY_IDENTITY: {
    meaning: 'meta.properties names another cluster or node than the configuration.',
    remedy: 'Point log.dirs at the right directory, or correct node.id or the cluster id.',
  },
  LOG_DIRECTORY_UNFORMATTED: {
    meaning: 'A log directory has no meta.properties.',
    remedy: 'Run samsa storage format; samsa dev does so by itself.',
  },
  LOG_DISK_FULL: {
    meaning: 'A volume has no room for what a log directory should write; nothing was lost.',
    remedy: 'Free some space, and it goes on by itself.',
  },
  LOG_FILE_FORMAT: {
    meaning: 'A small file of a log directory is not what its format says.',
    remedy: 'Restore it from a copy, or remove it to start without it.',
  },
  LOG_FOLDER_MISSING: {
    meaning:
      'A partition has no folder, and its records may be in a stray, a future log or an absent directory.',
    remedy: 'Start the other replicas, or restore the directory or folder that the message names.',
  },
  LOG_META_PROPERTIES: {
    meaning: 'meta.properties is not what its format says.',
    remedy:
      'Restore it from a copy, or move it away and run samsa storage format, which tells what it should say.',
  },
  LOG_OFFLINE: {
    meaning: 'A partition is closed, deleted, or its directory is lost.',
    remedy: 'Mend the disk and restart the node.',
  },
  LOG_OLD_FORMAT: {
    meaning: 'A segment holds messages in a format from before Kafka 0.11.',
    remedy: 'Copy the topic with a Kafka broker first.',
  },
  LOG_PLACE_TAKEN: {
    meaning: 'Something else has the name of the folder of a partition, perhaps in another case.',
    remedy: 'Move it away, or use a topic name that differs in more than case.',
  },
  LOG_RIVALS: {
    meaning:
      'Several log directories have a folder of one partition, and the metadata does not decide.',
    remedy: 'Start the other replicas, or stop the node and move all folders but one away.',
  },
  LOG_TOO_MANY_FILES: {
    meaning: 'The process or the machine has as many files open as it may; nothing was lost.',
    remedy: 'It is tried again; allow the process more open files (ulimit -n) if it comes back.',
  },
  LOG_TOPIC_ID_MISMATCH: {
    meaning: 'A partition directory belongs to an earlier topic of the same name.',
    remedy: 'Delete the old partition first.',
  },
  METADATA_LOG_DAMAGED: {
    meaning: 'The metadata log has a bad batch, and committed ones follow it.',
    remedy:
      'Restore the file from a copy, or cut it at the byte that the message names: what follows is lost.',
  },

  METADATA_BATCH: {
    meaning: 'A batch of the metadata log or of a snapshot is not what its format says.',
    remedy: 'Restore the file from a copy, or from another node of the quorum.',
  },
  METADATA_PLACE: {
    meaning:
      'The metadata of the node does not lie where its settings look for it, or lies in two places.',
    remedy: 'The message says which directory it is, and what to write to go on.',
  },
  METADATA_RECORD: {
    meaning: 'A metadata record cannot be read or written by this release.',
    remedy: 'If a newer release wrote it, start that release.',
  },
  METADATA_REPLAY: {
    meaning: 'A committed metadata record contradicts those before it.',
    remedy: 'The metadata log or a snapshot is damaged: restore the directory from a copy.',
  },
  METADATA_VERSION: {
    meaning: 'metadata.version is outside of what this release reads.',
    remedy: 'The message says whether to upgrade the directory or to start a newer release.',
  },

  NET_ADDRESS_IN_USE: {
    meaning: 'Another process listens on the port.',
    remedy: 'Stop it, or choose another port (listeners, --port).',
  },
  NET_ADDRESS_NOT_AVAILABLE: {
    meaning: 'The address to listen on is not one of this machine.',
    remedy: 'Correct listeners; use 0.0.0.0 for all addresses.',
  },
  NET_CLOSED: {
    meaning: 'The connection had ended before the bytes were sent.',
    remedy: 'Nothing, unless it happens often: then look at the peer.',
  },
  NET_IO: {
    meaning: 'The operating system reported a failure that has no code of its own.',
    remedy: 'The message carries the name the system gave it.',
  },
  NET_PERMISSION: {
    meaning: 'The user that runs the node may not use the port.',
    remedy: 'Choose a port above 1023, or give the process the right.',
  },
  NET_REFUSED: {
    meaning: 'Nobody listens at the address.',
    remedy: 'Check that the other node is up and that its advertised address is right.',
  },
  NET_RESET: {
    meaning: 'The peer ended the connection abruptly.',
    remedy: "Nothing, unless it happens often: then look at the peer's log.",
  },
  NET_TIMED_OUT: {
    meaning: 'The peer did not answer in time.',
    remedy: 'Check the network between the two, and firewalls that drop silently.',
  },
  NET_TLS: {
    meaning: 'One end refused the certificate of the other, or the two do not agree on TLS.',
    remedy: "The message says why; see docs/security/tls.md and the peer's log.",
  },
  NET_UNREACHABLE: {
    meaning: 'There is no way to the address, or its name is not known.',
    remedy: 'Check names, routes and the advertised address.',
  },

  NODE_REGISTRATION_REFUSED: {
    meaning: 'The controllers do not let this broker into the cluster.',
    remedy:
      'Do what the message says: it is about the cluster id, the node id, a directory id, a listener or the release.',
  },

  OPERATOR_KUBERNETES: {
    meaning: "Kubernetes' API server refused a request of the operator, or did not answer it.",
    remedy: 'It is tried again. Where it is forbidden, apply the roles of samsa operator install.',
  },
  OPERATOR_RESOURCE_REFUSED: {
    meaning: 'A resource asks for something that the operator cannot make.',
    remedy: 'Change the field that the message names; what runs goes on meanwhile.',
  },
  OPERATOR_SETTINGS: {
    meaning: "The operator's environment, its options or its kubeconfig cannot be used.",
    remedy: 'Change the variable, option or file that the message names.',
  },

  PROTOCOL_MALFORMED: {
    meaning: 'Bytes are not the message they claim to be.',
    remedy: 'Find the client by the address in the message; the connection was closed.',
  },
  PROTOCOL_NUMBER_TOO_LARGE: {
    meaning: 'A 64-bit number is beyond what the field can hold here (2^53-1).',
    remedy:
      'Find the client by the address in the message; no client sends such a number by right.',
  },
  PROTOCOL_TOO_MANY_ELEMENTS: {
    meaning: 'A message is well formed but has more elements than one message may make.',
    remedy: 'Split the request.',
  },
  PROTOCOL_UNENCODABLE: {
    meaning: 'A message was built that its version cannot express: a bug in the caller.',
    remedy: 'Report it with the log.',
  },
  PROTOCOL_UNSUPPORTED_VERSION: {
    meaning: 'A message came in a version that is not known.',
    remedy: 'Upgrade the side that lags behind.',
  },

  RAFT_BATCH_TOO_LARGE: {
    meaning: 'One request makes more metadata records than a batch holds.',
    remedy: 'Split the request.',
  },
  RAFT_DATA_LOST: {
    meaning:
      'This node has metadata that the quorum has lost, usually because a controller was restored from an older copy; the node stops.',
    remedy:
      'Move __cluster_metadata-0 out of the log directory and start the node. To go back to its metadata instead, ' +
      'stop all nodes, remove the file data-lost, and replace the folder on every other node with a copy.',
  },
  RAFT_FILE_FORMAT: {
    meaning: 'A file of the quorum (quorum-state, a checkpoint) is not what its format says.',
    remedy: 'Restore it from a copy.',
  },
  RAFT_LOG_FAILED: {
    meaning: 'The metadata log can no longer be written; the node stops.',
    remedy: 'Mend the disk and start the node again.',
  },
  RAFT_NOT_LEADER: {
    meaning: 'Metadata was to be written by a node that does not lead the quorum.',
    remedy: 'Send the request to the controller that leads now.',
  },
  RAFT_VOTERS: {
    meaning:
      'The only voter of the metadata quorum is this node with another directory.id, or controller.quorum.voters leaves out several voters that the node last ran with.',
    remedy:
      'Write the directory.id that the message tells into meta.properties, or correct the list.',
  },

  STORAGE_ALREADY_FORMATTED: {
    meaning: 'The log directory belongs to a cluster already.',
    remedy: 'Leave it with --ignore-formatted, or remove the directory first.',
  },
  STORAGE_FORMAT_OPTION: {
    meaning: 'An option of formatting is not possible.',
    remedy: 'The message names the option and what it may be.',
  },
  STORAGE_OWNERLESS_DATA: {
    meaning: 'A directory to be formatted holds partitions but no meta.properties.',
    remedy: 'Restore meta.properties from a copy, or write the lines that the message tells.',
  },

  RECORD_BATCH_CORRUPT: {
    meaning: 'The size or checksum of a batch does not hold: it was changed after it was made.',
    remedy:
      'Fetch it again, from another copy if need be; suspect memory, disk or network when it comes back.',
  },
  RECORD_BATCH_HEADER_INVALID: {
    meaning: 'No record batch begins where one should.',
    remedy: 'Send it again, or let recovery cut the log there.',
  },
  RECORD_INVALID: {
    meaning: 'The records of a batch are not what its header says.',
    remedy: 'Whoever made the batch must be put right: find the client by its id.',
  },

  TESTING_NO_TOPIC: {
    meaning: 'A test reads a topic or partition that does not exist.',
    remedy: 'Make it first, or wait for its records with count.',
  },
  TESTING_STOPPED: {
    meaning: 'A node of samsa/testing is asked for something after it was stopped or killed.',
    remedy: 'Ask before, or start it again: its topics are still there.',
  },
  TESTING_TIMED_OUT: {
    meaning: 'What a test waits for did not happen in time.',
    remedy:
      'The message says what was seen last. Give more time with timeoutMs where it was close.',
  },
}
