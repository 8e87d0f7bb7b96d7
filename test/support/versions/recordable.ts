import { apis, type AnyApi } from '@samsa/protocol'

/**
 * APIs that cannot be tested with just a single node and a topic: those for SASL authentication and telemetry.
 * They have separate tests.
 */
const testedSeparately = /^SaslAuth|Telemetry/
/**
 * Controller APIs that are left out of the responses recorded from Apache Kafka, because they change the quorum,
 * wrap another request or register a controller permanently. AddRaftVoter and RemoveRaftVoter are left out for
 * brokers too: the generated requests lack the cluster ID, so the responses would only be errors that quote the
 * run's random cluster ID. `inputs/voter-inputs.ts` tests those two instead.
 */
const quorumApis = /RaftVoter|^Vote|QuorumEpoch|^FetchSnapshot|^Envelope|^ControllerRegistration/

/** APIs whose responses `buildTranscript` can record, whether or not Samsa serves them yet. */
export const recordableApis: readonly AnyApi[] = apis.filter(
  ({ name }) => !testedSeparately.test(name) && !quorumApis.test(name),
)
