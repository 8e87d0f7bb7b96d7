/**
 * What the keys mean that this node knows and does not use, texts of our own.
 * A line: name | meaning.
 */
export const unusedAboutRows: string = `
add.partitions.to.txn.retry.backoff.max.ms | Longest pause before a partition is added to a transaction again.
add.partitions.to.txn.retry.backoff.ms | First pause before a partition is added to a transaction again, when the one before is still ending.
alter.config.policy.class.name | Class that may refuse changes of configurations.
alter.log.dirs.replication.quota.window.num | Samples that the rate of copying between log directories is measured over.
alter.log.dirs.replication.quota.window.size.seconds | Length of one of these samples.
background.threads | Threads for periodic work.
client.quota.callback.class | Class that says which quota a client has.
consumer.assignment.interval.ms | Shortest time between two assignments of a consumer group.
consumer.heartbeat.interval.ms | How often members of a consumer group send heartbeats.
consumer.session.timeout.ms | A member of a consumer group that is not heard of for so long is removed.
controller.performance.always.log.threshold.ms | Controller events that take longer are always logged.
controller.performance.sample.period.ms | How often the time that controller events take is summed up.
controller.quorum.fetch.max.bytes | Most bytes of the metadata log in one answer.
controller.quorum.fetch.snapshot.max.bytes | Most bytes of a metadata snapshot in one answer.
controller.socket.timeout.ms | How long a request to the controller may take.
create.topic.policy.class.name | Class that may refuse new topics.
delete.records.purgatory.purge.interval.requests | Finished DeleteRecords requests after which the list of waiting ones is tidied.
fetch.purgatory.purge.interval.requests | Finished fetches after which the list of waiting ones is tidied.
follower.fetch.last.tiered.offset.enable | Whether an empty follower of a tiered partition begins behind what is in remote storage.
group.consumer.assignment.interval.ms | Shortest time between two assignments of a consumer group. Groups may set their own.
group.consumer.assignors | Assignors of the new consumer protocol; the first is the default.
group.consumer.heartbeat.interval.ms | How often members of a consumer group send heartbeats. Groups may set their own.
group.consumer.max.assignment.interval.ms | Highest consumer.assignment.interval.ms that a group may set.
group.consumer.max.heartbeat.interval.ms | Highest consumer.heartbeat.interval.ms that a group may set.
group.consumer.max.session.timeout.ms | Highest consumer.session.timeout.ms that a group may set.
group.consumer.max.size | Most members of a consumer group.
group.consumer.migration.policy | Whether classic groups may become groups of the new protocol, and back.
group.consumer.min.assignment.interval.ms | Lowest consumer.assignment.interval.ms that a group may set.
group.consumer.min.heartbeat.interval.ms | Lowest consumer.heartbeat.interval.ms that a group may set.
group.consumer.min.session.timeout.ms | Lowest consumer.session.timeout.ms that a group may set.
group.consumer.regex.refresh.interval.ms | How often patterns of topics that groups subscribe to are looked up again.
group.consumer.session.timeout.ms | A member of a consumer group that is not heard of for so long is removed. Groups may set their own.
group.coordinator.append.linger.ms | How long a coordinator gathers records before it writes them; -1 goes by the load.
group.coordinator.background.threads | Threads for work of group coordinators beside requests.
group.coordinator.cached.buffer.max.bytes | Largest buffer that a group coordinator keeps for its next write.
group.coordinator.rebalance.protocols | Group protocols that are served.
group.coordinator.threads | Threads that run group coordinators.
group.share.assignment.interval.ms | Shortest time between two assignments of a share group. Groups may set their own.
group.share.assignors | Assignor of share groups.
group.share.delivery.count.limit | How often a share group hands out a record before it gives it up. Groups may set their own.
group.share.heartbeat.interval.ms | How often members of a share group send heartbeats. Groups may set their own.
group.share.initialize.retry.interval.ms | How often a share group tries again to initialize the state of its partitions.
group.share.max.assignment.interval.ms | Highest share.assignment.interval.ms that a group may set.
group.share.max.delivery.count.limit | Highest share.delivery.count.limit that a group may set.
group.share.max.heartbeat.interval.ms | Highest share.heartbeat.interval.ms that a group may set.
group.share.max.partition.max.record.locks | Highest share.partition.max.record.locks that a group may set.
group.share.max.record.lock.duration.ms | Highest share.record.lock.duration.ms that a group may set.
group.share.max.session.timeout.ms | Highest share.session.timeout.ms that a group may set.
group.share.max.share.sessions | Most share sessions of a broker.
group.share.max.size | Most members of a share group.
group.share.min.assignment.interval.ms | Lowest share.assignment.interval.ms that a group may set.
group.share.min.delivery.count.limit | Lowest share.delivery.count.limit that a group may set.
group.share.min.heartbeat.interval.ms | Lowest share.heartbeat.interval.ms that a group may set.
group.share.min.partition.max.record.locks | Lowest share.partition.max.record.locks that a group may set.
group.share.min.record.lock.duration.ms | Lowest share.record.lock.duration.ms that a group may set.
group.share.min.session.timeout.ms | Lowest share.session.timeout.ms that a group may set.
group.share.partition.max.record.locks | Most records of a partition that a share group has handed out at a time. Groups may set their own.
group.share.persister.class.name | Class that keeps the state of share groups.
group.share.record.lock.duration.ms | How long a record stays with one member of a share group. Groups may set their own.
group.share.session.timeout.ms | A member of a share group that is not heard of for so long is removed. Groups may set their own.
group.streams.assignment.interval.ms | Shortest time between two assignments of a streams group. Groups may set their own.
group.streams.heartbeat.interval.ms | How often members of a streams group send heartbeats. Groups may set their own.
group.streams.initial.rebalance.delay.ms | How long a new streams group waits for more members.
group.streams.max.assignment.interval.ms | Highest streams.assignment.interval.ms that a group may set.
group.streams.max.heartbeat.interval.ms | Highest streams.heartbeat.interval.ms that a group may set.
group.streams.max.session.timeout.ms | Highest streams.session.timeout.ms that a group may set.
group.streams.max.size | Most members of a streams group.
group.streams.max.standby.replicas | Most standby replicas that a streams group may have.
group.streams.min.assignment.interval.ms | Lowest streams.assignment.interval.ms that a group may set.
group.streams.min.heartbeat.interval.ms | Lowest streams.heartbeat.interval.ms that a group may set.
group.streams.min.session.timeout.ms | Lowest streams.session.timeout.ms that a group may set.
group.streams.num.standby.replicas | Standby replicas of each task of a streams group.
group.streams.session.timeout.ms | A member of a streams group that is not heard of for so long is removed. Groups may set their own.
internal.metadata.max.batch.size.in.bytes | Largest batch of the metadata log.
interval.ms | How often clients push their metrics.
kafka.metrics.polling.interval.secs | How often reporters of Yammer metrics are run.
kafka.metrics.reporters | Classes that report Yammer metrics.
log.dir.failure.timeout.ms | How long a broker may fail to tell the controller of a broken directory before it stops.
match | Clients that are asked: name=pattern, by commas; none means all.
metric.reporters | Classes that report metrics.
metrics | Prefixes of the metrics that are asked for; * means all, none switches the subscription off.
metrics.num.samples | Samples that metrics are computed over.
metrics.recording.level | Least important metrics that are recorded.
metrics.sample.window.ms | Length of one of these samples.
num.io.threads | Threads that work on requests.
num.network.threads | Threads that read and write connections, for each listener.
principal.builder.class | Class that makes a principal out of what a client authenticated with.
producer.purgatory.purge.interval.requests | Finished produce requests after which the list of waiting ones is tidied.
queued.max.requests | Requests that may wait before connections are not read.
remote.fetch.max.wait.ms | How long a fetch may wait for remote storage.
remote.list.offsets.request.timeout.ms | How long a look-up of offsets may wait for remote storage.
remote.log.index.file.cache.total.size.bytes | Disk space for indexes of tiered segments.
remote.log.index.file.cache.ttl.ms | How long an index of a tiered segment stays after its last use.
remote.log.manager.copier.thread.pool.size | Threads that copy segments to remote storage.
remote.log.manager.copy.max.bytes.per.second | Most bytes that are copied to remote storage in a second.
remote.log.manager.copy.quota.window.num | Samples that this rate is measured over.
remote.log.manager.copy.quota.window.size.seconds | Length of one of these samples.
remote.log.manager.expiration.thread.pool.size | Threads that delete expired segments from remote storage.
remote.log.manager.fetch.max.bytes.per.second | Most bytes that are read from remote storage in a second.
remote.log.manager.fetch.quota.window.num | Samples that this rate is measured over.
remote.log.manager.fetch.quota.window.size.seconds | Length of one of these samples.
remote.log.manager.follower.thread.pool.size | Threads that followers prepare with from remote storage.
remote.log.manager.task.interval.ms | How often tiered partitions are looked at for something to copy or delete.
remote.log.manager.task.retry.backoff.max.ms | Longest pause after a failed request to remote storage.
remote.log.manager.task.retry.backoff.ms | First pause after a failed request to remote storage.
remote.log.manager.task.retry.jitter | Random share that is added to or taken off these pauses.
remote.log.manager.thread.pool.size | Older name for the threads of remote storage.
remote.log.metadata.custom.metadata.max.bytes | Most metadata of its own that a storage plugin may keep for a segment.
remote.log.metadata.manager.class.name | Class that keeps the metadata of tiered segments.
remote.log.metadata.manager.class.path | Class path of that class.
remote.log.metadata.manager.impl.prefix | Prefix of the keys that are handed to that class.
remote.log.metadata.manager.listener.name | Listener that it reaches brokers through.
remote.log.reader.max.pending.tasks | Reads from remote storage that may wait.
remote.log.reader.threads | Threads that read from remote storage.
remote.log.storage.manager.class.name | Class that reads and writes remote storage.
remote.log.storage.manager.class.path | Class path of that class.
remote.log.storage.manager.impl.prefix | Prefix of the keys that are handed to that class.
remote.log.storage.system.enable | Whether topics may keep old segments in remote storage.
replica.socket.receive.buffer.bytes | Receive buffer of connections between brokers.
replication.quota.window.num | Samples that the rate of replication is measured over.
replication.quota.window.size.seconds | Length of one of these samples.
request.timeout.ms | How long a request that a broker sends may take.
sasl.client.callback.handler.class | Class that answers for the client in SASL.
sasl.kerberos.kinit.cmd | Path of the kinit command.
sasl.kerberos.min.time.before.relogin | Shortest time between two attempts to renew a Kerberos ticket.
sasl.kerberos.principal.to.local.rules | Rules that make short names out of Kerberos principals.
sasl.kerberos.service.name | Name that brokers have in Kerberos.
sasl.kerberos.ticket.renew.jitter | Random share that is added to the time of renewal.
sasl.kerberos.ticket.renew.window.factor | Share of a ticket's life after which it is renewed.
sasl.login.callback.handler.class | Class that gives credentials to a login.
sasl.login.class | Class that logs in.
sasl.login.refresh.buffer.seconds | How long before it expires a credential is renewed at the latest.
sasl.login.refresh.min.period.seconds | Shortest time between two renewals of a credential.
sasl.login.refresh.window.jitter | Random share that is added to the time of renewal.
sasl.login.retry.backoff.max.ms | Longest pause after a failed request to an OAuth provider.
sasl.login.retry.backoff.ms | First pause after a failed request to an OAuth provider.
sasl.oauthbearer.assertion.algorithm | How the JWT of an OAuth assertion is signed.
sasl.oauthbearer.assertion.claim.aud | Audience that an OAuth assertion names.
sasl.oauthbearer.assertion.claim.exp.seconds | How long an OAuth assertion is good for.
sasl.oauthbearer.assertion.claim.iss | Issuer that an OAuth assertion names.
sasl.oauthbearer.assertion.claim.jti.include | Whether an OAuth assertion has an id of its own.
sasl.oauthbearer.assertion.claim.nbf.seconds | How far in the past an OAuth assertion begins to be good.
sasl.oauthbearer.assertion.claim.sub | Subject that an OAuth assertion names.
sasl.oauthbearer.assertion.file | File with a ready OAuth assertion.
sasl.oauthbearer.assertion.private.key.file | File with the key that OAuth assertions are signed with.
sasl.oauthbearer.assertion.private.key.passphrase | Passphrase of that key.
sasl.oauthbearer.assertion.template.file | File with claims that go into every OAuth assertion.
sasl.oauthbearer.jwt.retriever.class | Class that gets tokens.
sasl.oauthbearer.jwt.validator.class | Class that checks tokens.
sasl.oauthbearer.scope.claim.name | Claim of a token that holds its scope.
security.providers | Classes that register security providers of Java.
server.max.startup.time.ms | How long a start may take before it is given up.
share.assignment.interval.ms | Shortest time between two assignments of a share group.
share.auto.offset.reset | Where a share group begins in a partition that is new to it.
share.coordinator.append.linger.ms | How long a share coordinator gathers records before it writes them; -1 goes by the load.
share.coordinator.cached.buffer.max.bytes | Largest buffer that a share coordinator keeps for its next write.
share.coordinator.cold.partition.snapshot.interval.ms | How often the state of idle share partitions is written whole.
share.coordinator.load.buffer.size | Bytes read at once while the state of share groups is loaded.
share.coordinator.snapshot.update.records.per.snapshot | Updates of a share partition's state between two whole ones.
share.coordinator.state.topic.compression.codec | Codec of the topic of share states, by number.
share.coordinator.state.topic.min.isr | Replicas that must be in sync for writes to the topic of share states.
share.coordinator.state.topic.num.partitions | Partitions of the topic of share states.
share.coordinator.state.topic.prune.interval.ms | How often what is outdated is deleted from the topic of share states.
share.coordinator.state.topic.replication.factor | Replicas of the topic of share states.
share.coordinator.state.topic.segment.bytes | Size at which a segment of the topic of share states is closed.
share.coordinator.threads | Threads that run share coordinators.
share.coordinator.write.timeout.ms | How long a share coordinator waits for a write.
share.delivery.count.limit | How often a share group hands out a record before it gives it up.
share.fetch.purgatory.purge.interval.requests | Finished share fetches after which the list of waiting ones is tidied.
share.heartbeat.interval.ms | How often members of a share group send heartbeats.
share.isolation.level | Whether a share group sees records of transactions that were not committed.
share.partition.max.record.locks | Most records of a partition that a share group has handed out at a time.
share.record.lock.duration.ms | How long a record stays with one member of a share group.
share.renew.acknowledge.enable | Whether members of a share group may extend the lock of a record.
share.session.timeout.ms | A member of a share group that is not heard of for so long is removed.
socket.connection.setup.timeout.max.ms | Longest time that setting up a connection of a broker may take after failures.
socket.connection.setup.timeout.ms | How long setting up a connection of a broker may take at first.
socket.receive.buffer.bytes | Receive buffer of client connections; -1 leaves it to the system.
ssl.engine.factory.class | Class that makes TLS engines.
ssl.keymanager.algorithm | Algorithm of Java's key manager.
ssl.provider | Security provider of Java for TLS.
ssl.secure.random.implementation | Java's source of random numbers for TLS.
ssl.trustmanager.algorithm | Algorithm of Java's trust manager.
streams.assignment.interval.ms | Shortest time between two assignments of a streams group.
streams.heartbeat.interval.ms | How often members of a streams group send heartbeats.
streams.initial.rebalance.delay.ms | How long a new streams group waits for more members.
streams.num.standby.replicas | Standby replicas of each task of a streams group.
streams.session.timeout.ms | A member of a streams group that is not heard of for so long is removed.
telemetry.max.bytes | Largest report of metrics that a client may push.
transaction.abort.timed.out.transaction.cleanup.interval.ms | How often transactions that took too long are looked for.
transaction.max.timeout.ms | Longest timeout that a transactional producer may ask for.
transaction.partition.verification.enable | Whether it is checked that a partition was added to a transaction before it is written to.
transaction.remove.expired.transaction.cleanup.interval.ms | How often expired transactional ids are looked for.
transaction.state.log.load.buffer.size | Bytes read at once while the state of transactions is loaded.
transaction.state.log.min.isr | Replicas that must be in sync for writes to the topic of transactions.
transaction.state.log.num.partitions | Partitions of the topic of transactions.
transaction.state.log.replication.factor | Replicas of the topic of transactions.
transaction.state.log.segment.bytes | Size at which a segment of the topic of transactions is closed.
transaction.two.phase.commit.enable | Whether transactions may take part in a two-phase commit.
transactional.id.expiration.ms | How long an unused transactional id is kept.
unstable.api.versions.enable | Whether versions of APIs that are not finished are served.
unstable.feature.versions.enable | Whether levels of features that are not finished may be set.
`
