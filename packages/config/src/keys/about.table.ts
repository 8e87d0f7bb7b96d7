/** What the configs of a topic mean; texts of our own. */
export const topicAbout: Readonly<Record<string, string>> = {
  'cleanup.policy':
    'What happens to old records: "delete" drops whole segments by age and size, "compact" keeps the latest record of each key, both together do both, and an empty list keeps everything.',
  'compression.gzip.level':
    'Effort of gzip when this node compresses anew (compression.type gzip): 1 is fastest, 9 smallest, -1 leaves it to the codec.',
  'compression.lz4.level':
    'Effort of lz4 where a broker compresses anew (compression.type lz4): 1 is fastest, 17 smallest.',
  'compression.type':
    'Codec in which batches are stored: "producer" keeps what the producer sent, "uncompressed" or a codec name makes the node convert what comes in any other form.',
  'compression.zstd.level':
    'Effort of zstd when this node compresses anew (compression.type zstd): lower is faster, higher smaller.',
  'delete.retention.ms':
    'How long a compacted topic keeps tombstones, so that a reader that began at the start can still learn of the deletion.',
  'file.delete.delay.ms':
    'Time between the rename of a file that is no longer needed and its removal; reads that began before may finish.',
  'flush.messages':
    'Records after which the log is synced to disk. The default leaves syncing to the operating system and durability to replicas.',
  'flush.ms': 'Longest time that written records stay unsynced. The default sets no bound.',
  'follower.replication.throttled.replicas':
    'Replicas whose fetching as a follower is throttled: partition:broker pairs, or * for all.',
  'index.interval.bytes':
    'Bytes of log between two entries of the offset index: less finds records faster, and makes indexes larger.',
  'internal.segment.bytes':
    'Size of a segment without the floor that segment.bytes has; for tests, and it wins over segment.bytes.',
  'leader.replication.throttled.replicas':
    'Replicas whose serving as a leader is throttled: partition:broker pairs, or * for all.',
  'local.retention.bytes':
    'Bytes of a tiered partition that stay on the broker; -2 means as many as retention.bytes allows.',
  'local.retention.ms':
    'Age up to which a tiered partition keeps segments on the broker; -2 means that of retention.ms.',
  'max.compaction.lag.ms':
    'Age at which a record must have become eligible for compaction, however clean its log is.',
  'max.message.bytes':
    'Largest batch that is accepted, as it arrives (compressed, with its header).',
  'message.timestamp.after.max.ms':
    'How far a record timestamp may lie ahead of the clock of the node before the batch is refused. Without meaning where timestamps are set on append.',
  'message.timestamp.before.max.ms':
    'How far a record timestamp may lie behind the clock of the node before the batch is refused. Without meaning where timestamps are set on append.',
  'message.timestamp.type':
    'Which time records carry: CreateTime keeps that of the producer, LogAppendTime sets that of the append.',
  'min.cleanable.dirty.ratio':
    'Share of a compacted log that must be uncleaned before cleaning it is worth the work.',
  'min.compaction.lag.ms': 'Age below which a record is never compacted away.',
  'min.insync.replicas': 'Replicas that must be in sync for a write with acks=all to be accepted.',
  preallocate:
    'Whether the file of a new segment has its full size from the start; what is left over goes when it is closed.',
  'remote.log.copy.disable':
    'Whether a tiered topic stops copying to remote storage; what is there stays readable.',
  'remote.log.delete.on.disable':
    'Whether switching tiering off deletes what is in remote storage.',
  'remote.storage.enable':
    'Whether closed segments are copied to remote storage. Tiered storage must be enabled on the node.',
  'retention.bytes':
    'Size that a partition may have before its oldest segments are deleted; -1 sets no bound.',
  'retention.ms':
    'Age after which segments are deleted, counted from their newest timestamp; -1 keeps them for ever.',
  'segment.bytes': 'Size at which a segment is closed and the next one begins.',
  'segment.index.bytes': 'Room of one index file; when it is full a new segment begins.',
  'segment.jitter.ms':
    'Random time taken off segment.ms, so that many partitions do not roll at one moment.',
  'segment.ms': 'Age at which a segment is closed even if it is not full.',
  'unclean.leader.election.enable':
    'Whether a replica that is not in sync may become leader when no other is left, at the price of lost records.',
}

/** Configs of a topic that are kept and described, and do nothing yet. */
export const topicKeysWithoutEffect: readonly string[] = [
  'compression.lz4.level',
  'local.retention.bytes',
  'local.retention.ms',
  'remote.log.copy.disable',
  'remote.log.delete.on.disable',
  'remote.storage.enable',
]

/**
 * What the keys of a node mean that this node uses, texts of our own. A key of Kafka's that is neither
 * here nor behind a topic config is known and unused.
 */
export const brokerAbout: Readonly<Record<string, string>> = {
  'advertised.listeners':
    'Addresses that clients are told to dial, one for each listener. Unset, a node that is alone answers with the address that was dialled, and one of several with its host name.',
  'allow.everyone.if.no.acl.found':
    'Whether every client may use a resource to which no ACL applies.',
  'authorizer.class.name':
    'Set it to org.apache.kafka.metadata.authorizer.StandardAuthorizer to enforce ACLs; empty allows everything.',
  'early.start.listeners':
    'Controller listeners on which super users are served before the ACLs are loaded; all of them by default.',
  'super.users':
    'Principals that ACLs do not restrict, with semicolons between them: User:admin;User:broker.',
  'auto.create.topics.enable':
    'Whether asking for the metadata of a topic that does not exist makes it.',
  'auto.leader.rebalance.enable':
    'Whether the controller gives partitions back to their preferred leaders by itself.',
  'broker.heartbeat.interval.ms': 'How often a broker tells the controller that it is alive.',
  'broker.id': 'Older name of node.id; where both are set they must agree.',
  'broker.rack': 'Place of the node, for spreading replicas and for reading from near ones.',
  'broker.session.timeout.ms':
    'A broker that the controller has not heard of for so long is fenced: others lead in its place.',
  'config.providers':
    'Names of the file, directory and environment providers that fill placeholders in other values. Only the static value counts.',
  'connection.failed.authentication.delay.ms':
    'Pause before a connection that failed to authenticate is closed.',
  'connections.max.idle.ms':
    'A connection that is silent for longer is closed; negative never closes one.',
  'connections.max.reauth.ms':
    'Time after which a SASL client has to authenticate again; 0 never asks.',
  'controlled.shutdown.enable': 'Whether a broker hands over its partitions before it stops.',
  'controller.listener.names': 'Listeners on which the metadata quorum is reached.',
  'controller.quorum.append.linger.ms':
    'How long the leader of the quorum gathers records before it writes them.',
  'controller.quorum.auto.join.enable':
    'Whether a controller joins the voters of a dynamic quorum by itself.',
  'controller.quorum.bootstrap.servers':
    'Addresses (host:port) where members of the metadata quorum are found at start.',
  'controller.quorum.election.backoff.max.ms':
    'Longest random pause before another election is tried.',
  'controller.quorum.election.timeout.ms': 'How long a candidate waits for votes.',
  'controller.quorum.fetch.timeout.ms':
    'A voter that has not fetched from a leader for so long becomes a candidate.',
  'controller.quorum.request.timeout.ms': 'How long a request within the quorum may take.',
  'controller.quorum.retry.backoff.ms': 'Pause before a request within the quorum is sent again.',
  'controller.quorum.voters':
    'Members of the metadata quorum where its set is fixed: id@host:port, by commas.',
  'cordoned.log.dirs':
    'Log directories that get no new partitions, by commas, or * for all: then the node gets none.',
  'default.replication.factor': 'Replicas of a topic that is made without saying how many.',
  'delegation.token.expiry.check.interval.ms':
    'How often expired delegation tokens are looked for.',
  'delegation.token.expiry.time.ms':
    'How long a delegation token is good for unless it is renewed.',
  'delegation.token.max.lifetime.ms': 'Age beyond which a delegation token cannot be renewed.',
  'delegation.token.secret.key':
    'Key that delegation tokens are signed with, the same on all brokers and controllers; without it there are no tokens.',
  'delete.topic.enable': 'Whether topics may be deleted.',
  'fetch.max.bytes':
    'Most bytes of records that one fetch response carries, however much is asked for.',
  'group.initial.rebalance.delay.ms':
    'How long a new group waits for more members before its first rebalance ends.',
  'group.max.session.timeout.ms': 'Longest session timeout that a member may ask for.',
  'group.max.size': 'Most members of one group.',
  'group.min.session.timeout.ms': 'Shortest session timeout that a member may ask for.',
  'initial.broker.registration.timeout.ms':
    'How long a starting broker tries to register before it gives up.',
  'inter.broker.listener.name': 'Listener on which brokers reach each other.',
  'internal.metadata.delete.delay.millis':
    'How long segments of the metadata log stay on disk after they were let go of.',
  'internal.metadata.log.segment.bytes':
    'For tests: size of the metadata log’s segments, below what metadata.log.segment.bytes allows.',
  'leader.imbalance.check.interval.seconds':
    'How often the controller looks whether preferred leaders can lead again.',
  'listener.security.protocol.map': 'Security protocol of each listener name.',
  listeners:
    'Where the node listens: NAME://host:port, by commas. An empty host means all addresses, port 0 any free one.',
  'log.cleaner.backoff.ms': 'Pause of the log cleaner when there is nothing to clean.',
  'log.cleaner.dedupe.buffer.size':
    'Most memory for the keys that are seen while logs are cleaned, all threads together: 16 bytes a key.',
  'log.cleaner.enable': 'Whether compacted topics are cleaned.',
  'log.cleaner.io.buffer.load.factor':
    'How full the table of keys may get; fuller cleans more at once, and looks longer for each key.',
  'log.cleaner.io.buffer.size':
    'Memory for reading while logs are cleaned, all threads together; three times 1 MiB a thread at most.',
  'log.cleaner.io.max.bytes.per.second':
    'Most bytes that cleaning reads and writes in a second, all threads together.',
  'log.cleaner.threads': 'Logs that are cleaned at a time.',
  'log.dir': 'Folder of the data where log.dirs is not set.',
  'log.dirs': 'Folders of the data, by commas.',
  'log.flush.offset.checkpoint.interval.ms':
    'How often it is noted how far each log is synced, which is where recovery begins.',
  'log.flush.start.offset.checkpoint.interval.ms': 'How often the start offsets of logs are noted.',
  'log.initial.task.delay.ms':
    'After the start the first retention and the first checkpoints come after so long, unless their intervals are shorter.',
  'log.retention.check.interval.ms': 'How often logs are looked through for segments to delete.',
  'max.connection.creation.rate':
    'New connections a second; who comes faster waits to be let in. With listener.name.NAME. in front it holds for one listener, and the one between brokers heeds only its own where there are others.',
  'max.connections':
    'Most connections at a time; who comes then waits for a place. With listener.name.NAME. in front it holds for one listener. Other brokers are let in all the same, and the client that has been silent for longest is closed.',
  'max.connections.per.ip':
    'Most connections from one address; a further one is closed at once. 0 is allowed where there are overrides.',
  'max.connections.per.ip.overrides':
    'Other numbers for some addresses: 127.0.0.1:200, by commas. Names are not looked up.',
  'max.incremental.fetch.session.cache.slots': 'Most incremental fetch sessions that are kept.',
  'max.request.partition.size.limit':
    'Most partitions in one answer to DescribeTopicPartitions; the rest comes on asking on.',
  'metadata.log.dir': 'Folder of the metadata log; the first data folder where it is not set.',
  'metadata.log.max.record.bytes.between.snapshots':
    'After so many bytes of metadata records a snapshot takes their place.',
  'metadata.log.max.snapshot.interval.ms':
    'After so long a snapshot is written if anything has changed; 0 writes none because of time alone.',
  'metadata.log.segment.bytes': 'Size at which a segment of the metadata log is closed.',
  'metadata.log.segment.ms': 'Age at which a segment of the metadata log is closed.',
  'metadata.max.idle.interval.ms':
    'After so long without a change the controller writes a record that changes nothing, by which followers of the metadata log see how far behind they are; 0 writes none.',
  'metadata.max.retention.bytes':
    'Size of metadata log and snapshots beyond which the oldest go; the newest snapshot always stays.',
  'metadata.max.retention.ms':
    'Age at which a snapshot of the metadata and the log below the next one go.',
  'node.id': 'Number of this node, unique in its cluster.',
  'num.partitions': 'Partitions of a topic that is made without saying how many.',
  'num.recovery.threads.per.data.dir':
    'Logs of one data folder that are checked at a time after a node did not stop cleanly.',
  'num.replica.alter.log.dirs.threads':
    'Partitions that are copied to another data folder at a time; one for each folder where it is not set.',
  'num.replica.fetchers':
    'Connections to each other broker on which the partitions that it leads are fetched, each with its share of them.',
  'offset.metadata.max.bytes': 'Longest metadata text that may go with a committed offset.',
  'offsets.commit.timeout.ms': 'How long a commit waits for the offsets topic before it fails.',
  'offsets.load.buffer.size':
    'Bytes read at once while the state of groups is loaded; one record may be larger.',
  'offsets.retention.check.interval.ms': 'How often expired offsets are looked for.',
  'offsets.retention.minutes':
    'How long the offsets of a group are kept after it has become empty, and those of single consumers after their commit.',
  'offsets.topic.compression.codec':
    'Codec of the offsets topic by number: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  'offsets.topic.num.partitions': 'Partitions of the offsets topic; fixed once it exists.',
  'offsets.topic.replication.factor':
    'Replicas of the offsets topic, which is made once there are as many brokers.',
  'offsets.topic.segment.bytes': 'Size at which a segment of the offsets topic is closed.',
  'process.roles': 'What this process is: broker, controller, or both.',
  'producer.id.expiration.check.interval.ms':
    'How often producers that have gone silent are looked for.',
  'producer.id.expiration.ms':
    'How long the state of an idempotent producer is kept after its last batch.',
  'queued.max.request.bytes':
    'Memory for requests that are arriving or being worked on, before connections are not read; -1 leaves it to samsa.request.memory.bytes.max.',
  'controller.quota.window.num':
    'Samples whose worth of `controller_mutation_rate` a client may use at once.',
  'controller.quota.window.size.seconds': 'Length of one of these samples.',
  'quota.window.num': 'Samples that a rate is measured over.',
  'quota.window.size.seconds': 'Length of one of these samples.',
  'replica.alter.log.dirs.io.max.bytes.per.second':
    'Most bytes a second that are copied between data folders, all partitions together.',
  'follower.replication.throttled.rate':
    'Bytes a second that this node fetches for the replicas in follower.replication.throttled.replicas, all together.',
  'leader.replication.throttled.rate':
    'Bytes a second that this node sends to followers from the replicas in leader.replication.throttled.replicas, all together.',
  'replica.fetch.backoff.ms':
    'Longest pause before a follower tries again what has failed; the first pauses are shorter.',
  'replica.fetch.max.bytes':
    'Bytes that a follower asks for of each partition; a first batch that is larger comes all the same.',
  'replica.fetch.min.bytes': 'Bytes that a leader gathers before it answers a follower.',
  'replica.fetch.response.max.bytes':
    'Most bytes in one answer to a follower, unless its first batch is larger.',
  'replica.fetch.wait.max.ms':
    'How long a leader that has nothing new may wait before it answers a follower.',
  'replica.high.watermark.checkpoint.interval.ms': 'How often high watermarks are noted.',
  'replica.lag.time.max.ms': 'A follower that has not caught up for so long is no longer in sync.',
  'replica.selector.class':
    'Set it to org.apache.kafka.common.replica.RackAwareReplicaSelector to send consumers to a replica in their rack; unset, they read from leaders.',
  'replica.socket.timeout.ms':
    'How long a follower waits for an answer before it connects to the leader anew.',
  'samsa.append.group.bytes.max':
    'Most bytes that are written to a partition in one piece of work.',
  'samsa.append.sync.bytes.max':
    'Writes up to this size are made at once instead of by the thread pool, while little is written.',
  'samsa.auto.create.topics.wait.ms':
    'How long a Metadata response waits for a topic that the request auto-creates to have leaders. With 0 the first response has UNKNOWN_TOPIC_OR_PARTITION, as in Apache Kafka, which some clients do not retry. samsa dev, startKafka and the container image set 3000.',
  'samsa.connection.in.flight.max':
    'Requests of one connection that are worked on at a time; beyond it the connection is not read.',
  'samsa.connection.turn.us.max':
    'Microseconds that the node works on requests which connections have sent ahead, before it looks at the others.',
  'samsa.connection.unsent.bytes.max':
    'Response bytes that one connection may owe; beyond it the connection is not read.',
  'samsa.features.tolerate':
    'Whether a data folder with feature levels that this node does not know is opened: they are kept, and not advertised.',
  'samsa.fetch.response.bytes.max':
    'Most bytes of records in one fetch response of ours; the effective bound is the smaller of this and fetch.max.bytes.',
  'samsa.frame.deadline.ms': 'A request that has begun to arrive must be complete after this time.',
  'samsa.http.address':
    'Where monitors reach the node over HTTP: /metrics for Prometheus, /livez and /readyz. HOST:PORT, or a port alone for all addresses; port 0 is any free one, and nothing listens where it is empty.',
  'samsa.index.cache.bytes.max': 'Memory for pages of index files.',
  'samsa.jaas.file':
    'JAAS file whose KafkaServer sections count where a listener has no sasl.jaas.config. -Djava.security.auth.login.config in KAFKA_OPTS sets it too.',
  'samsa.log.check.bytes.per.second.max':
    'Bytes a second that the checks of old segments read, for the whole node.',
  'samsa.log.check.interval.ms':
    'Time after which a closed segment is read again to see whether its disk has kept it; -1 for never.',
  'samsa.log.check.on.read':
    'Whether the CRCs of records that an earlier run of the node wrote are checked before they are first sent.',
  'samsa.login.deadline.ms':
    'A connection to a listener with SASL is closed when it has not logged in within this time.',
  'samsa.lost.log.dirs':
    'The directory.id of log directories that are permanently lost, or * for all that are missing. Their replicas start empty in other directories. Only needed for partitions that no other broker has.',
  'samsa.oauthbearer.allowed.urls':
    'The only URLs of OAuth providers that the node calls. -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls in KAFKA_OPTS sets it too.',
  'samsa.open.files.max': 'Segment and index files that are open at a time.',
  'samsa.partition.append.queue.bytes.max':
    'Bytes that may wait to be appended to one partition before its producers are not read.',
  'samsa.request.memory.bytes.max':
    'Memory for requests that are arriving or being worked on: so much for clients, for other brokers and for controllers. One request at a time may go beyond it.',
  'samsa.small.request.memory.bytes.max':
    'Memory for requests of up to 16 KiB, which large ones cannot take away.',
  'samsa.ssl.handshake.time.percent':
    "Share of the node's time that a lasting storm of TLS handshakes on one listener gets while requests are served.",
  'samsa.tail.cache.bytes':
    'Memory for the newest records of partitions that are read at their end; 0 switches it off.',
  'samsa.tail.cache.idle.ms':
    'A partition that nobody has read at its end for so long is not cached.',
  'samsa.truncated.retention.bytes':
    'Size limit, for the whole broker, of the copies it keeps when a truncation may remove acknowledged records.',
  'samsa.truncated.retention.ms':
    'How long such a copy is kept. Until then, or until its file is deleted, samsa status reports the truncation.',
  'samsa.unclean.recovery.timeout.ms':
    'How long the controller waits for all replicas of a partition that has no ISR or ELR member to elect. After that it elects the most complete log if enough intact replicas are present.',
  'sasl.enabled.mechanisms':
    'Mechanisms of listeners with SASL: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER. The default, Kerberos, is refused there.',
  'sasl.jaas.config':
    "Users of PLAIN and the node's own login, as listener.name.LISTENER.MECHANISM.sasl.jaas.config.",
  'sasl.login.connect.timeout.ms':
    'With sasl.login.read.timeout.ms, how long a request to an OAuth provider may take; 5000 where not set.',
  'sasl.login.read.timeout.ms': 'Added to sasl.login.connect.timeout.ms; 5000 where not set.',
  'sasl.login.refresh.window.factor': "Share of a credential's life after which it is renewed.",
  'sasl.mechanism.controller.protocol': 'SASL mechanism towards controllers.',
  'sasl.mechanism.inter.broker.protocol': 'SASL mechanism between brokers.',
  'sasl.oauthbearer.client.credentials.client.id': 'Client id for OAuth client credentials.',
  'sasl.oauthbearer.client.credentials.client.secret': 'Secret for OAuth client credentials.',
  'sasl.oauthbearer.clock.skew.seconds':
    'How far the clocks of brokers and OAuth provider may differ.',
  'sasl.oauthbearer.expected.audience': 'Audiences of which a token must name one.',
  'sasl.oauthbearer.expected.issuer': 'Issuer that a token must name.',
  'sasl.oauthbearer.jwks.endpoint.refresh.ms':
    'How often the keys of the OAuth provider are read anew.',
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms':
    "Longest pause between two fetches of the OAuth provider's keys, and how long a login waits for a provider that fails.",
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms':
    "First pause between two fetches of the OAuth provider's keys. It doubles while they fail or bring no new key.",
  'sasl.oauthbearer.jwks.endpoint.url': 'Where the keys of the OAuth provider are.',
  'sasl.oauthbearer.scope': 'Scope that tokens are asked for with.',
  'sasl.oauthbearer.sub.claim.name': 'Claim of a token that holds its subject.',
  'sasl.oauthbearer.token.endpoint.url': 'Where tokens are got.',
  'sasl.server.callback.handler.class':
    "Chooses between signed and unsecured OAuth tokens. Only Kafka's own classes are understood.",
  'sasl.server.max.receive.size':
    'Largest SASL message of a client that has not authenticated yet.',
  'security.inter.broker.protocol':
    'Security protocol between brokers where inter.broker.listener.name is not set.',
  'socket.listen.backlog.size': 'Connections that the system may hold before they are accepted.',
  'socket.request.max.bytes':
    'Largest request; a connection that announces a larger one is closed.',
  'socket.send.buffer.bytes':
    'What the system holds of a connection that records are sent to from their files; -1 leaves it to the system, which then takes more processor time.',
  'ssl.allow.dn.changes':
    'Whether a certificate that is renewed while the node runs may have another subject.',
  'ssl.allow.san.changes':
    'Whether a certificate that is renewed while the node runs may lack alternative names of the old one.',
  'ssl.cipher.suites':
    'Cipher suites of TLS, best first; empty takes those with forward secrecy and AES-GCM or ChaCha20.',
  'ssl.client.auth':
    'Whether clients must show a certificate, may show one, or are not asked. A SASL_SSL listener takes it only with its prefix.',
  'ssl.enabled.protocols': 'Versions of TLS: TLSv1.2, TLSv1.3 or both.',
  'ssl.endpoint.identification.algorithm':
    'With https, the certificate of another node has to name the host that was dialled; empty does not check.',
  'ssl.key.password': 'Password of the private key, where it differs from that of the keystore.',
  'ssl.keystore.certificate.chain': 'Certificates of the node as PEM text, its own first.',
  'ssl.keystore.key': 'Private key of the node as PEM text.',
  'ssl.keystore.location':
    'File with the key and certificates of the node; read again when it changes.',
  'ssl.keystore.password': 'Password of a JKS or PKCS12 keystore.',
  'ssl.keystore.type': 'Format of the keystore: JKS, PKCS12 or PEM.',
  'ssl.principal.mapping.rules':
    "Rules that make a user's name from the subject of a client's certificate; a client that no rule matches is refused.",
  'ssl.protocol': 'Newest version of TLS for connections to other nodes.',
  'ssl.truststore.certificates': 'Trusted certificates as PEM text.',
  'ssl.truststore.location': 'File with the trusted certificates; read again when it changes.',
  'ssl.truststore.password': 'Password of a JKS or PKCS12 truststore.',
  'ssl.truststore.type': 'Format of the truststore: JKS, PKCS12 or PEM.',
  'unclean.leader.election.interval.ms':
    'How often the controller looks for partitions without a leader that can have one.',
}
