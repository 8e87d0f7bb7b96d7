import { nodeId, ZERO_UUID } from '@samsa/base'
import type { BrokerRegistrationImage } from '../../src/image/image.ts'

/** An unfenced broker with epoch 1, with optional overrides. */
export function brokerImage(
  id: number,
  changes: Partial<BrokerRegistrationImage> = {},
): BrokerRegistrationImage {
  return {
    id: nodeId(id),
    epoch: 1,
    incarnationId: ZERO_UUID,
    endpoints: [],
    features: [],
    rack: null,
    isFenced: false,
    inControlledShutdown: false,
    directories: [],
    cordonedDirectories: [],
    ...changes,
  }
}
