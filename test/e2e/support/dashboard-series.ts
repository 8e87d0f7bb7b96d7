/** A Prometheus series that a published Grafana dashboard or alert rule queries, with the labels that it uses. */
export interface DashboardSeries {
  readonly name: string
  readonly labels?: readonly string[]
}

const named = (...names: readonly string[]): readonly DashboardSeries[] =>
  names.map((name) => ({ name }))

const topicSeries = (...names: readonly string[]): readonly DashboardSeries[] =>
  names.map((name) => ({
    name: `kafka_server_brokertopicmetrics_${name}_total`,
    labels: ['topic'],
  }))

const processSeries = named(
  'container_cpu_usage_seconds_total',
  'container_memory_usage_bytes',
  'jvm_gc_collection_seconds_count',
  'jvm_gc_collection_seconds_sum',
  'jvm_memory_used_bytes',
  'jvm_threads_current',
  'kubelet_volume_stats_available_bytes',
  'process_open_fds',
)

export const dashboards: Readonly<Record<string, readonly DashboardSeries[]>> = {
  "Strimzi's Kafka dashboard": [
    ...processSeries,
    ...topicSeries(
      'bytesin',
      'bytesout',
      'messagesin',
      'totalproducerequests',
      'totalfetchrequests',
    ),
    ...topicSeries('failedproducerequests', 'failedfetchrequests'),
    { name: 'kafka_log_log_size', labels: ['topic', 'partition'] },
    { name: 'kafka_cluster_partition_replicascount', labels: ['topic', 'partition'] },
    { name: 'kafka_server_socket_server_metrics_connection_count', labels: ['listener'] },
    ...named(
      'kafka_cluster_partition_atminisr',
      'kafka_cluster_partition_underminisr',
      'kafka_controller_controllerstats_uncleanleaderelections_total',
      'kafka_controller_kafkacontroller_activecontrollercount',
      'kafka_controller_kafkacontroller_offlinepartitionscount',
      'kafka_network_socketserver_networkprocessoravgidle_percent',
      'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent',
      'kafka_server_kafkaserver_linux_disk_read_bytes',
      'kafka_server_kafkaserver_linux_disk_write_bytes',
      'kafka_server_replicamanager_leadercount',
      'kafka_server_replicamanager_partitioncount',
      'kafka_server_replicamanager_underreplicatedpartitions',
    ),
  ],
  "Strimzi's KRaft dashboard": [
    ...processSeries,
    { name: 'kafka_server_raftmetrics_current_state', labels: ['current_state'] },
    ...named(
      'kafka_server_raftchannelmetrics_incoming_byte_total',
      'kafka_server_raftchannelmetrics_outgoing_byte_total',
      'kafka_server_raftchannelmetrics_request_total',
      'kafka_server_raftchannelmetrics_response_total',
      'kafka_server_raftmetrics_append_records_rate',
      'kafka_server_raftmetrics_commit_latency_avg',
      'kafka_server_raftmetrics_current_epoch',
      'kafka_server_raftmetrics_current_leader',
      'kafka_server_raftmetrics_current_vote',
      'kafka_server_raftmetrics_fetch_records_rate',
      'kafka_server_raftmetrics_high_watermark',
      'kafka_server_raftmetrics_log_end_offset',
    ),
  ],
  "Strimzi's kafka_exporter dashboard (broker metrics only)": [
    { name: 'kafka_cluster_partition_atminisr', labels: ['topic'] },
    { name: 'kafka_cluster_partition_underminisr', labels: ['topic'] },
  ],
  "Strimzi's Kafka alert rules": named(
    'container_last_seen',
    'kafka_controller_kafkacontroller_activecontrollercount',
    'kafka_controller_kafkacontroller_offlinepartitionscount',
    'kafka_log_logmanager_offlinelogdirectorycount',
    'kafka_server_replicamanager_underminisrpartitioncount',
    'kafka_server_replicamanager_underreplicatedpartitions',
    'kubelet_volume_stats_available_bytes',
    'kubelet_volume_stats_capacity_bytes',
  ),
  'Community dashboards': [
    {
      name: 'kafka_network_requestmetrics_totaltimems',
      labels: ['request', 'quantile'],
    },
    { name: 'kafka_network_requestmetrics_requests_total', labels: ['request', 'version'] },
    { name: 'kafka_network_requestmetrics_errors_total', labels: ['request', 'error'] },
    { name: 'kafka_server_delayedoperationpurgatory_purgatorysize', labels: ['delayedOperation'] },
    {
      name: 'kafka_server_socket_server_metrics_connections_software',
      labels: ['clientSoftwareName', 'clientSoftwareVersion', 'listener', 'networkProcessor'],
    },
    ...named(
      'kafka_coordinator_group_groupmetadatamanager_numgroups',
      'kafka_coordinator_group_groupmetadatamanager_numgroupsstable',
      'kafka_log_logflushstats_logflushrateandtimems',
      'kafka_network_requestchannel_requestqueuesize',
      'kafka_network_requestmetrics_totaltimems_count',
      'kafka_server_fetchsessioncache_numincrementalfetchsessions',
      'kafka_server_kafkaserver_brokerstate',
      'kafka_server_replicamanager_isrexpands_total',
      'kafka_server_replicamanager_isrshrinks_total',
      'nodejs_eventloop_lag_seconds',
      'nodejs_heap_size_used_bytes',
      'process_cpu_seconds_total',
      'process_resident_memory_bytes',
    ),
  ],
}
