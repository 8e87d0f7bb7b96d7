/** Descriptions of the keys that Samsa accepts but does not use. Row format: name | description. */
export const unusedAboutRows: string = `
alter.config.policy.class.name | Policy class that validates config changes.
alter.log.dirs.replication.quota.window.num | Number of samples for the quota on moves between log directories.
alter.log.dirs.replication.quota.window.size.seconds | Length of each sample for the quota on moves between log directories.
background.threads | Threads for background tasks.
client.quota.callback.class | Class that determines a client's quota.
consumer.assignor.offload.enable | Whether the assignment of a consumer group is computed in a background thread.
controller.performance.always.log.threshold.ms | Controller events that take longer than this are always logged.
controller.performance.sample.period.ms | How often the durations of controller events are summarized.
controller.quorum.fetch.max.bytes | Maximum bytes of the metadata log in one fetch response.
controller.quorum.fetch.snapshot.max.bytes | Maximum bytes of a metadata snapshot in one response.
controller.socket.timeout.ms | Timeout for requests to the controller.
create.topic.policy.class.name | Policy class that validates new topics.
delete.records.purgatory.purge.interval.requests | Purge interval of the DeleteRecords purgatory, in requests.
fetch.purgatory.purge.interval.requests | Purge interval of the Fetch purgatory, in requests.
group.consumer.assignor.offload.enable | Whether the assignment of a consumer group is computed in a background thread.
group.coordinator.append.linger.ms | How long a group coordinator batches records before writing them; -1 adapts to the load.
group.coordinator.background.threads | Threads for the group coordinator's background tasks.
group.coordinator.cached.buffer.max.bytes | Largest buffer that a group coordinator keeps for its next write.
group.coordinator.threads | Threads that run group coordinators.
group.share.assignor.offload.enable | Whether the assignment of a share group is computed in a background thread.
group.share.assignors | Partition assignor for share groups.
group.share.dlq.manager.class.name | Class that writes the dead-letter records of share groups.
group.share.persister.class.name | Class that persists the state of share groups.
group.streams.assignor.offload.enable | Whether the assignment of a streams group is computed in a background thread.
group.streams.assignors | Task assignors that streams groups may use. The first is the default.
group.streams.max.warmup.replicas | Highest streams.num.warmup.replicas that a group may set.
group.streams.num.warmup.replicas | Maximum warm-up tasks in a streams group.
group.streams.topology.description.plugin.class | Class that stores the topology descriptions of streams groups.
internal.metadata.max.batch.size.in.bytes | Largest record batch in the metadata log.
kafka.metrics.polling.interval.secs | How often Yammer metrics reporters run.
kafka.metrics.reporters | Classes that report Yammer metrics.
log.dir.failure.timeout.ms | How long a broker tries to report a failed log directory to the controller before it stops.
metric.reporters | Classes that report metrics.
metrics.num.samples | Number of samples over which metrics are computed.
metrics.recording.level | Level of detail of the recorded metrics.
metrics.sample.window.ms | Length of each metrics sample.
num.io.threads | Threads that process requests.
principal.builder.class | Class that builds a principal from a client's authentication.
producer.purgatory.purge.interval.requests | Purge interval of the Produce purgatory, in requests.
queued.max.requests | Number of queued requests at which the broker stops reading from connections.
remote.log.index.file.cache.total.size.bytes | Disk space for indexes of tiered segments.
remote.log.index.file.cache.ttl.ms | How long an index of a tiered segment stays cached after its last use.
remote.log.manager.copy.quota.window.num | Number of samples for the remote copy quota.
remote.log.manager.fetch.quota.window.num | Number of samples for the remote fetch quota.
remote.log.manager.follower.thread.pool.size | Threads for the remote storage tasks of followers.
remote.log.manager.task.retry.jitter | Random jitter applied to the backoff of remote storage retries.
remote.log.manager.thread.pool.size | Older name for the size of the remote storage thread pool.
remote.log.metadata.manager.class.path | Class path of the remote log metadata manager.
remote.log.reader.max.pending.tasks | Maximum queued reads from remote storage.
remote.log.storage.manager.class.path | Class path of the remote storage manager.
replica.socket.receive.buffer.bytes | Socket receive buffer size for connections between brokers.
replication.quota.window.num | Number of samples for replication quotas.
replication.quota.window.size.seconds | Length of each sample for replication quotas.
request.timeout.ms | Timeout for requests that a broker sends.
sasl.client.callback.handler.class | SASL client callback handler class.
sasl.kerberos.kinit.cmd | Path of the kinit command.
sasl.kerberos.min.time.before.relogin | Shortest time between two attempts to renew a Kerberos ticket.
sasl.kerberos.principal.to.local.rules | Rules that map Kerberos principals to short names.
sasl.kerberos.service.name | Kerberos service name of the brokers.
sasl.kerberos.ticket.renew.jitter | Random jitter added to the ticket renewal time.
sasl.kerberos.ticket.renew.window.factor | Fraction of a ticket's lifetime after which it is renewed.
sasl.login.callback.handler.class | SASL login callback handler class.
sasl.login.class | Class that implements the SASL login.
sasl.login.refresh.buffer.seconds | Minimum time to leave between a credential's refresh and its expiry.
sasl.login.refresh.min.period.seconds | Shortest time between two renewals of a credential.
sasl.login.refresh.window.jitter | Random jitter added to the credential refresh time.
sasl.login.retry.backoff.max.ms | Longest backoff after a failed request to an OAuth provider.
sasl.login.retry.backoff.ms | Initial backoff after a failed request to an OAuth provider.
sasl.oauthbearer.assertion.algorithm | Algorithm used to sign OAuth assertions.
sasl.oauthbearer.assertion.claim.aud | Audience claim of OAuth assertions.
sasl.oauthbearer.assertion.claim.exp.seconds | How long an OAuth assertion is valid.
sasl.oauthbearer.assertion.claim.iss | Issuer claim of OAuth assertions.
sasl.oauthbearer.assertion.claim.jti.include | Whether OAuth assertions include a unique id.
sasl.oauthbearer.assertion.claim.nbf.seconds | How far in the past an OAuth assertion's validity starts.
sasl.oauthbearer.assertion.claim.sub | Subject claim of OAuth assertions.
sasl.oauthbearer.assertion.file | File with a pre-generated OAuth assertion.
sasl.oauthbearer.assertion.private.key.file | File with the key that OAuth assertions are signed with.
sasl.oauthbearer.assertion.private.key.passphrase | Passphrase of the key that signs OAuth assertions.
sasl.oauthbearer.assertion.template.file | File with claims that go into every OAuth assertion.
sasl.oauthbearer.jwt.retriever.class | Class that retrieves OAuth tokens.
sasl.oauthbearer.jwt.validator.class | Class that validates OAuth tokens.
sasl.oauthbearer.scope.claim.name | Name of the OAuth token claim that holds its scope.
security.providers | Classes that register Java security providers.
server.max.startup.time.ms | Time limit for server startup.
share.assignor.offload.enable | Whether the assignment of a share group is computed in a background thread.
share.coordinator.append.linger.ms | How long a share coordinator batches records before writing them; -1 adapts to the load.
share.coordinator.cached.buffer.max.bytes | Largest buffer that a share coordinator keeps for its next write.
share.coordinator.threads | Threads that run share coordinators.
share.fetch.purgatory.purge.interval.requests | Purge interval of the ShareFetch purgatory, in requests.
socket.connection.setup.timeout.max.ms | Longest connection setup timeout after repeated failures.
socket.connection.setup.timeout.ms | Initial connection setup timeout.
socket.receive.buffer.bytes | Socket receive buffer size for client connections; -1 uses the system default.
ssl.engine.factory.class | Class that creates TLS engines.
ssl.keymanager.algorithm | Algorithm of Java's key manager.
ssl.provider | Java security provider for TLS.
ssl.secure.random.implementation | Java's source of random numbers for TLS.
ssl.trustmanager.algorithm | Algorithm of Java's trust manager.
streams.assignor.name | Task assignor of a streams group.
streams.assignor.offload.enable | Whether the assignment of a streams group is computed in a background thread.
streams.num.warmup.replicas | Maximum warm-up tasks in a streams group.
transaction.two.phase.commit.enable | Whether transactions may take part in a two-phase commit.
unstable.api.versions.enable | Whether unstable API versions are enabled.
unstable.feature.versions.enable | Whether unstable feature levels can be set.
`
