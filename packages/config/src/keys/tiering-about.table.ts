/** Descriptions of the broker configs of tiered storage. */
export const tieringAbout: Readonly<Record<string, string>> = {
  'follower.fetch.last.tiered.offset.enable':
    'Whether an empty follower of a tiered partition starts after the last offset in remote storage.',
  'remote.fetch.max.wait.ms':
    'How long a fetch that has no other records waits for remote storage, if its own wait is shorter.',
  'remote.list.offsets.request.timeout.ms':
    'How long an offset lookup may wait for remote storage, unless the request has a timeout.',
  'remote.log.manager.copier.thread.pool.size':
    'How many segments are copied to remote storage at once.',
  'remote.log.manager.copy.max.bytes.per.second':
    'Limit on the bytes per second copied to remote storage.',
  'remote.log.manager.copy.quota.window.size.seconds':
    'How many seconds of the remote copy quota can be used in one burst.',
  'remote.log.manager.expiration.thread.pool.size':
    'How many partitions delete expired remote segments at once.',
  'remote.log.manager.fetch.max.bytes.per.second':
    'Limit on the bytes per second that consumers read from remote storage.',
  'remote.log.manager.fetch.quota.window.size.seconds':
    'How many seconds of the remote fetch quota can be used in one burst.',
  'remote.log.manager.task.interval.ms':
    'How often tiered partitions are checked for segments to copy or delete.',
  'remote.log.manager.task.retry.backoff.max.ms':
    'Longest backoff after a failed request to remote storage.',
  'remote.log.manager.task.retry.backoff.ms':
    'Initial backoff after a failed request to remote storage.',
  'remote.log.metadata.custom.metadata.max.bytes':
    'Maximum custom metadata that a storage plugin may keep per segment.',
  'remote.log.metadata.manager.class.name':
    'Must keep its default: the metadata of tiered segments is in __remote_log_metadata.',
  'remote.log.metadata.manager.impl.prefix':
    'Prefix of the keys that configure __remote_log_metadata.',
  'remote.log.metadata.manager.listener.name':
    'Listener through which a broker reaches __remote_log_metadata. Defaults to the inter-broker listener.',
  'remote.log.reader.threads':
    'Limits the downloads from remote storage: four times this many run at once.',
  'remote.log.storage.manager.class.name':
    'Must be io.aiven.kafka.tieredstorage.RemoteStorageManager, whose keys and object layout Samsa uses.',
  'remote.log.storage.manager.impl.prefix': 'Prefix of the keys that configure remote storage.',
  'remote.log.storage.system.enable':
    'Whether topics may keep old segments in remote storage. Set it on every broker and controller.',
  'samsa.remote.read.memory.bytes.max':
    'Memory for reading remote storage. Half caches segments and indexes, and half holds records until they are sent.',
}
