import { layersOf } from '../layers/config-layers.ts'
import { resourceType, type StoredConfigs } from '../layers/config-source.ts'
import type { StaticConfig } from '../static/static-config.ts'
import { inheritedValues, readElectionConfig, withOverrides } from './read-topic-config.ts'
import type { ElectionConfig } from './topic-config.ts'

/** Returns each topic's leader election settings, given the configs in a metadata image. */
export type ElectionConfigs = (configs: StoredConfigs) => (topic: string) => ElectionConfig

/**
 * Builds the controller's lookup of leader election settings: the topic's configs first, then the controller node's
 * own. Dynamic configs come from the metadata image that the controller is working on, which can be ahead of the
 * node's running configuration.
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
