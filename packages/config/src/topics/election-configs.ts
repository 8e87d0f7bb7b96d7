import { layersOf } from '../layers/config-layers.ts'
import { resourceType, type StoredConfigs } from '../layers/config-source.ts'
import type { StaticConfig } from '../static/static-config.ts'
import { inheritedValues, readElectionConfig, withOverrides } from './read-topic-config.ts'
import type { ElectionConfig } from './topic-config.ts'

/** Returns each topic's leader election settings, given the configs in a metadata image. */
export type ElectionConfigs = (configs: StoredConfigs) => (topic: string) => ElectionConfig

/**
 * The controller resolves election settings from the topic's configs, then from its own node's layers. It reads
 * them from the image it is deciding on, which can be ahead of the node's running configuration.
 */
export function electionConfigsOf(
  startup: Pick<StaticConfig, 'given' | 'nodeId'>,
): ElectionConfigs {
  return (configs) => {
    const inherited = inheritedValues(layersOf(startup, configs))
    return (topic) =>
      readElectionConfig(withOverrides(inherited, configs.of(resourceType.topic, topic)))
  }
}
