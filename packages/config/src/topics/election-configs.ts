import { layersOf } from '../layers/config-layers.ts'
import { resourceType, type StoredConfigs } from '../layers/config-source.ts'
import type { StaticConfig } from '../static/static-config.ts'
import { inheritedValues, readElectionConfig, withOverrides } from './read-topic-config.ts'
import type { ElectionConfig } from './topic-config.ts'

/** Returns each topic's leader election settings, given the configs in a metadata image. */
export type ElectionConfigs = (configs: StoredConfigs) => (topic: string) => ElectionConfig

/**
 * Returns a function that gives the controller each topic's leader election settings. Topic configs override the
 * controller node's own. Dynamic configs are read from the controller's metadata image, which can be newer than the
 * configuration that the node has applied.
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
